package main

import (
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// createTopics creates the scenario's topics, and binds the placeholders of their IDs. It waits for
// their leaders, so that no step reaches a broker that is still loading them.
func (r *runner) createTopics() error {
	if len(r.sc.Topics) == 0 {
		return nil
	}
	req := kmsg.NewPtrCreateTopicsRequest()
	req.Version = 7
	req.TimeoutMillis = 10000
	for _, t := range r.sc.Topics {
		n, err := r.env.Substitute(t.Name)
		if err != nil {
			return err
		}
		rt := kmsg.NewCreateTopicsRequestTopic()
		rt.Topic, rt.NumPartitions, rt.ReplicationFactor = n.(string), t.Partitions, 1
		for k, v := range t.Configs {
			c := kmsg.NewCreateTopicsRequestTopicConfig()
			c.Name, c.Value = k, kmsg.StringPtr(v)
			rt.Configs = append(rt.Configs, c)
		}
		req.Topics = append(req.Topics, rt)
	}
	resp, _, err := r.call("setup", r.bootstrap, req, 15*time.Second)
	if err != nil {
		return err
	}
	for _, t := range resp.(*kmsg.CreateTopicsResponse).Topics {
		if t.ErrorCode != 0 {
			return fmt.Errorf("create topic %s: error %d", t.Topic, t.ErrorCode)
		}
		for n, v := range r.env.Values {
			if v == t.Topic {
				r.env.Values[n+"_id"] = uuidToText(t.TopicID)
				break
			}
		}
	}
	return r.awaitTopics(req.Topics)
}

// awaitTopics waits until the leaders serve all partitions of the topics.
func (r *runner) awaitTopics(topics []kmsg.CreateTopicsRequestTopic) error {
	req := kmsg.NewPtrMetadataRequest()
	req.Version = 12
	for _, t := range topics {
		req.Topics = append(req.Topics, kmsg.MetadataRequestTopic{Topic: &t.Topic})
	}
	deadline := time.Now().Add(15 * time.Second)
	for {
		resp, _, err := r.call("setup", r.bootstrap, req, 10*time.Second)
		if err != nil {
			return err
		}
		if hasAllLeaders(resp.(*kmsg.MetadataResponse)) && r.leadersReady(topics) {
			return nil
		}
		if time.Now().After(deadline) {
			return errors.New("topics not ready")
		}
		time.Sleep(50 * time.Millisecond)
	}
}

func hasAllLeaders(metadata *kmsg.MetadataResponse) bool {
	for _, t := range metadata.Topics {
		if t.ErrorCode != 0 || len(t.Partitions) == 0 {
			return false
		}
		for _, p := range t.Partitions {
			if p.ErrorCode != 0 || p.Leader < 0 {
				return false
			}
		}
	}
	return true
}

// leadersReady reports whether the leaders serve ListOffsets. Metadata names a leader a moment before
// that broker serves the partition, and until then the broker returns NOT_LEADER_OR_FOLLOWER.
func (r *runner) leadersReady(topics []kmsg.CreateTopicsRequestTopic) bool {
	req := kmsg.NewPtrListOffsetsRequest()
	req.Version = 7
	req.ReplicaID = -1
	for _, t := range topics {
		rt := kmsg.NewListOffsetsRequestTopic()
		rt.Topic = t.Topic
		for p := range max(t.NumPartitions, 1) {
			rp := kmsg.NewListOffsetsRequestTopicPartition()
			rp.Partition, rp.Timestamp = p, -1
			rt.Partitions = append(rt.Partitions, rp)
		}
		req.Topics = append(req.Topics, rt)
	}
	resp, _, err := r.call("setup", r.bootstrap, req, 10*time.Second)
	if err != nil {
		return true // without a response, the steps report the problem
	}
	for _, t := range resp.(*kmsg.ListOffsetsResponse).Topics {
		for _, p := range t.Partitions {
			if p.ErrorCode == 6 {
				return false
			}
		}
	}
	return true
}
