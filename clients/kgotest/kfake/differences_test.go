package kfake_test

import (
	"errors"
	"testing"

	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/fakekafka/fakekafka/clients/kgotest/kfake"
	"github.com/fakekafka/fakekafka/fakekafka"
)

func TestFakekafkaIsTheSameCluster(t *testing.T) {
	run(t, func(t *testing.T, r rig) {
		r.produceToBoth()
		r.Fakekafka().Topic("t").AwaitRecords(t, fakekafka.AnyOrder(fakekafka.KV("k", "v").On(0), fakekafka.KV("k", "v").On(1)))
	})
}

func TestUnsupportedAndInvalidOptions(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		opts []kfake.Opt
		want error // nil for any
	}{
		{[]kfake.Opt{kfake.BlackholeProduce()}, errors.ErrUnsupported},
		{[]kfake.Opt{kfake.SyntheticFetch(kfake.SyntheticBatch{})}, errors.ErrUnsupported},
		{[]kfake.Opt{kfake.User("PLAIN", "a", "1"), kfake.User("SCRAM-SHA-256", "a", "2")}, errors.ErrUnsupported},
		{[]kfake.Opt{kfake.MaxVersions(kversion.V0_10_0())}, nil},
		{[]kfake.Opt{kfake.User("GSSAPI", "a", "1")}, nil},
		{[]kfake.Opt{kfake.BrokerConfigs(map[string]string{"no.such.config": "1"})}, nil},
		{[]kfake.Opt{kfake.NumBrokers(0)}, nil},
		{[]kfake.Opt{nil}, nil},
	} {
		_, err := kfake.NewCluster(c.opts...)
		fails(t, err, c.want)
	}
}

func TestUnsupportedCallsPanic(t *testing.T) {
	run(t, func(t *testing.T, r rig) {
		r.produceToBoth()
		for _, call := range []func(){
			func() { r.SetFollowers("t", 0, []int32{0}) },
			func() { r.Fault(kfake.Fault{Resource: "r"}) },
			func() { r.Fault(kfake.Fault{TopicID: [16]byte{1}}) },
			func() {
				must(t, r.Fakekafka().Topic("t").SetConfig("retention.bytes", "1"))
				r.ApplyRetention()
			},
		} {
			func() {
				defer func() {
					err, _ := recover().(error)
					fails(t, err, errors.ErrUnsupported)
				}()
				call()
			}()
		}
	})
}
