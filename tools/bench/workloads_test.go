//go:build long

package main

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// rewriting returns a fakekafka target that edits its responses to one API.
func rewriting(api fakekafka.API, edit func(*fakekafka.Call)) Target {
	return inprocTarget{"broken", func(o Opts) (Broker, error) {
		b, err := startFakekafka(o)
		if err == nil {
			b.(fakekafkaBroker).c.On(api).Rewrite(edit)
		}
		return b, err
	}}
}

// replaceRecords puts one record with another value in place of each partition's records.
func replaceRecords(c *fakekafka.Call) {
	for _, t := range c.Response.(*kmsg.FetchResponse).Topics {
		for i, p := range t.Partitions {
			if len(p.RecordBatches) > 0 {
				t.Partitions[i].RecordBatches = batch([][]byte{[]byte("wrong")}, 1, 1)
			}
		}
	}
}

func TestWorkloadsVerifyResults(t *testing.T) {
	for _, tc := range []struct {
		name string
		run  func(Target) error
		api  fakekafka.API
		edit func(*fakekafka.Call)
		want string
	}{
		{"throughput", func(t Target) error { return throughput(t, shape{100, 1, 1, "none"}) },
			fakekafka.Fetch, replaceRecords, "records differ"},
		{"pingpong", wPingPong, fakekafka.Fetch, replaceRecords, "is not the one produced"},
		{"session", func(t Target) error { return session(t, 3) },
			fakekafka.Fetch, replaceRecords, "is not the batch"},
		{"classic", func(t Target) error { return classicMembers(t, 3) },
			fakekafka.SyncGroup, func(c *fakekafka.Call) {
				c.Response.(*kmsg.SyncGroupResponse).MemberAssignment = assignmentOf("another")
			}, "wrong assignment"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			for _, name := range []string{"fakekafka", "kfake"} {
				if err := tc.run(inprocTarget{name, inproc[name]}); err != nil {
					t.Errorf("%s: %v", name, err)
				}
			}
			if err := tc.run(rewriting(tc.api, tc.edit)); err == nil || !strings.Contains(err.Error(), tc.want) {
				t.Errorf("broken broker: got %v, want an error with %q", err, tc.want)
			}
		})
	}
}

func TestCheckOwners(t *testing.T) {
	for name, second := range map[string][]int32{"valid": {1}, "twice": {0, 1}, "missing": {}, "unknown": {2}} {
		g := &bigGroup{topics: []string{"t"}, parts: 2, members: []*rawMember{
			{owned: map[[16]byte][]int32{{1}: {0}}},
			{owned: map[[16]byte][]int32{{1}: second}},
		}}
		if err := g.checkOwners(); (err == nil) != (name == "valid") {
			t.Errorf("%s: got %v", name, err)
		}
	}
}
