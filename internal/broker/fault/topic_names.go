package fault

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/metadata"
)

// Newer API versions identify a topic by ID alone, although kmsg's structs also have a name field.
// Hooks get both, and may give either.

// topicNames translates between the topic names and IDs of one request and its response.
type topicNames struct {
	store *metadata.Store
	// arrival also resolves a topic that is deleted while the request is in flight.
	arrival *metadata.Snapshot
}

// nameOf returns "" for an unknown ID.
func (n topicNames) nameOf(id [16]byte) string {
	for _, m := range [...]*metadata.Snapshot{n.arrival, n.store.Load()} {
		if t := m.TopicByID(id); t != nil {
			return t.Name
		}
	}
	return ""
}

// idOf returns the zero ID for an unknown name.
func (n topicNames) idOf(name string) [16]byte {
	for _, m := range [...]*metadata.Snapshot{n.store.Load(), n.arrival} {
		if t := m.Topic(name); t != nil {
			return t.ID
		}
	}
	return [16]byte{}
}

// withNames returns the message with the name of each topic that it identifies by ID. It does not
// modify msg.
func withNames[M any](n topicNames, msg M) M {
	msg = mapTopics(msg, func(name *string, id *[16]byte) { *name = n.nameOf(*id) })
	return mapOptionalNames(msg, func(name **string, id *[16]byte) {
		if known := n.nameOf(*id); *name == nil && known != "" {
			*name = &known
		}
	})
}

// withIDs returns a hook's response with the ID of each topic that has only a name.
func withIDs(n topicNames, resp kmsg.Response) kmsg.Response {
	return mapTopics(resp, func(name *string, id *[16]byte) {
		if *id == [16]byte{} {
			*id = n.idOf(*name)
		}
	})
}

// forBroker reverses withNames on an edited request. A topic that the hook has added by name, or
// renamed, gets the ID of that name. Any other ID stays, even if it is stale.
func forBroker(n topicNames, edited, original kmsg.Request) kmsg.Request {
	byID := map[[16]byte]bool{} // the topics that the client did not name
	mapTopics(original, func(_ *string, id *[16]byte) { byID[*id] = true })
	mapOptionalNames(original, func(name **string, id *[16]byte) { byID[*id] = *name == nil })
	edited = mapTopics(edited, func(name *string, id *[16]byte) {
		isAdded := *id == [16]byte{}
		isRenamed := !isAdded && byID[*id] && *name != "" && *name != n.nameOf(*id)
		if isAdded || isRenamed {
			*id = n.idOf(*name)
		}
	})
	// These names reach the broker, which rejects a topic that has both a name and an ID.
	return mapOptionalNames(edited, func(name **string, id *[16]byte) {
		switch {
		case *name == nil || !byID[*id] || *id == [16]byte{}: // withNames has not added this name
		case **name == n.nameOf(*id): // the hook has kept the added name
			*name = nil
		default: // the hook has renamed the topic
			*id = [16]byte{}
		}
	})
}

// mapped returns a copy of list after calling edit on each element.
func mapped[T any](list []T, edit func(*T)) []T {
	list = slices.Clone(list)
	for i := range list {
		edit(&list[i])
	}
	return list
}

// mapTopics returns a shallow copy of a message whose version carries topic IDs in place of names,
// after calling edit on each topic. It returns other messages as they are.
func mapTopics[M any](msg M, edit func(name *string, id *[16]byte)) M {
	switch m := any(msg).(type) {
	case *kmsg.ProduceRequest:
		if m.Version >= 13 {
			c := *m
			c.Topics = mapped(c.Topics, func(t *kmsg.ProduceRequestTopic) { edit(&t.Topic, &t.TopicID) })
			return any(&c).(M)
		}
	case *kmsg.ProduceResponse:
		if m.Version >= 13 {
			c := *m
			c.Topics = mapped(c.Topics, func(t *kmsg.ProduceResponseTopic) { edit(&t.Topic, &t.TopicID) })
			return any(&c).(M)
		}
	case *kmsg.FetchRequest:
		if m.Version >= 13 {
			c := *m
			c.Topics = mapped(c.Topics, func(t *kmsg.FetchRequestTopic) { edit(&t.Topic, &t.TopicID) })
			c.ForgottenTopics = mapped(c.ForgottenTopics, func(t *kmsg.FetchRequestForgottenTopic) {
				edit(&t.Topic, &t.TopicID)
			})
			return any(&c).(M)
		}
	case *kmsg.FetchResponse:
		if m.Version >= 13 {
			c := *m
			c.Topics = mapped(c.Topics, func(t *kmsg.FetchResponseTopic) { edit(&t.Topic, &t.TopicID) })
			return any(&c).(M)
		}
	case *kmsg.OffsetCommitRequest:
		if m.Version >= 10 {
			c := *m
			c.Topics = mapped(c.Topics, func(t *kmsg.OffsetCommitRequestTopic) { edit(&t.Topic, &t.TopicID) })
			return any(&c).(M)
		}
	case *kmsg.OffsetCommitResponse:
		if m.Version >= 10 {
			c := *m
			c.Topics = mapped(c.Topics, func(t *kmsg.OffsetCommitResponseTopic) { edit(&t.Topic, &t.TopicID) })
			return any(&c).(M)
		}
	case *kmsg.TxnOffsetCommitRequest:
		if m.Version >= 6 {
			c := *m
			c.Topics = mapped(c.Topics, func(t *kmsg.TxnOffsetCommitRequestTopic) { edit(&t.Topic, &t.TopicID) })
			return any(&c).(M)
		}
	case *kmsg.TxnOffsetCommitResponse:
		if m.Version >= 6 {
			c := *m
			c.Topics = mapped(c.Topics, func(t *kmsg.TxnOffsetCommitResponseTopic) { edit(&t.Topic, &t.TopicID) })
			return any(&c).(M)
		}
	case *kmsg.OffsetFetchRequest:
		if m.Version >= 10 {
			c := *m
			c.Groups = mapped(c.Groups, func(g *kmsg.OffsetFetchRequestGroup) {
				g.Topics = mapped(g.Topics, func(t *kmsg.OffsetFetchRequestGroupTopic) {
					edit(&t.Topic, &t.TopicID)
				})
			})
			return any(&c).(M)
		}
	case *kmsg.OffsetFetchResponse:
		if m.Version >= 10 {
			c := *m
			c.Groups = mapped(c.Groups, func(g *kmsg.OffsetFetchResponseGroup) {
				g.Topics = mapped(g.Topics, func(t *kmsg.OffsetFetchResponseGroupTopic) {
					edit(&t.Topic, &t.TopicID)
				})
			})
			return any(&c).(M)
		}
	}
	return msg
}

// mapOptionalNames is mapTopics for the requests that carry either a name or an ID.
func mapOptionalNames[M any](msg M, edit func(name **string, id *[16]byte)) M {
	switch m := any(msg).(type) {
	case *kmsg.MetadataRequest:
		c := *m
		c.Topics = mapped(c.Topics, func(t *kmsg.MetadataRequestTopic) { edit(&t.Topic, &t.TopicID) })
		return any(&c).(M)
	case *kmsg.DeleteTopicsRequest:
		c := *m
		c.Topics = mapped(c.Topics, func(t *kmsg.DeleteTopicsRequestTopic) { edit(&t.Topic, &t.TopicID) })
		return any(&c).(M)
	}
	return msg
}
