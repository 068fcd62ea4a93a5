package api

import "net/http"

func (s *server) cluster(*http.Request) (any, error) {
	autoCreate, partitions := s.core.TopicDefaults()
	addresses := []string{}
	for _, l := range s.k.Listeners() {
		addresses = append(addresses, l.Addrs...)
	}
	return object{
		"addresses":          addresses,
		"auto_create_topics": autoCreate,
		"default_partitions": partitions,
		"brokers":            s.k.Addrs(),
		"started_at":         s.k.StartedAt(),
		"now":                s.k.Now(),
		"paused_clients":     append([]string{}, s.k.PausedClients()...),
		"event_count":        s.eventCount(),
		"diagnosis_count":    len(s.k.Diagnoses()),
	}, nil
}

func (s *server) diagnoses(*http.Request) (any, error) {
	list := []object{}
	for _, d := range s.k.Diagnoses() {
		list = append(list, object{"kind": d.Kind, "message": d.Message, "group": d.Group, "topic": d.Topic, "client_id": d.ClientID})
	}
	return object{"diagnoses": list}, nil
}

func (s *server) fastForward(r *http.Request) (any, error) {
	var body struct {
		Duration string `json:"duration"`
	}
	if err := decode(r, &body); err != nil {
		return nil, err
	}
	d, err := parseDuration("duration", body.Duration)
	if err != nil {
		return nil, err
	}
	if err := s.k.FastForward(d); err != nil {
		return nil, conflict(err)
	}
	return object{"now": s.k.Now()}, nil
}
