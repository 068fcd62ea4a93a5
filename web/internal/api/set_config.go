package api

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
)

// maxConfigName exceeds the length of every config's name. A longer name would fill the error.
const maxConfigName = 255

// setTopicConfig sets one config of a topic. A null value restores the default.
func (s *server) setTopicConfig(r *http.Request) (any, error) {
	var body struct {
		Name  string          `json:"name"`
		Value json.RawMessage `json:"value"` // raw, so that a missing value does not count as null
	}
	t, err := s.usersTopic(r)
	if err := cmp.Or(err, decode(r, &body)); err != nil {
		return nil, err
	}
	if body.Name == "" || body.Value == nil {
		return nil, errors.New(`name and value are required, as in {"name": "retention.ms", "value": "60000"}`)
	}
	if len(body.Name) > maxConfigName {
		return nil, fmt.Errorf("there is no topic config %.80q", body.Name)
	}
	var value *string
	if err := json.Unmarshal(body.Value, &value); err != nil {
		return nil, errors.New("value must be a string, or null to restore the default")
	}
	if err := s.core.Backend.SetTopicConfig(t.Name(), body.Name, value); err != nil {
		return nil, fmt.Errorf("%.1000s", err.Error()) // Kafka's message repeats the value
	}
	return s.topicConfigs(r)
}
