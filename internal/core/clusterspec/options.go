package clusterspec

import (
	"crypto/tls"
	"errors"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/security/authn"
)

// Options returns the options that start the cluster. It listens on both addresses of localhost,
// because its clients resolve that name in their own way.
func (s Spec) Options() []fakekafka.Option {
	opts := []fakekafka.Option{fakekafka.DualStack(), core.Set(s.setInternal)}
	add := func(isSet bool, opt fakekafka.Option) {
		if isSet {
			opts = append(opts, opt)
		}
	}
	add(s.Version != "", fakekafka.Version(s.Version))
	add(s.ID != "", fakekafka.ClusterID(s.ID))
	add(s.Size != 0, fakekafka.Brokers(s.Size))
	add(s.Listen != "", fakekafka.Listen(s.Listen))
	add(s.Advertise != "", fakekafka.Advertise(s.Advertise))
	add(s.ImmediateAutoCreate, fakekafka.ImmediateAutoCreate())
	add(s.TLS.On, fakekafka.TLS(s.TLS.config()))
	add(s.TLS.Mutual, fakekafka.MutualTLS())
	add(s.OAuth, fakekafka.OAuthBearer(s.validator()))
	for _, b := range s.Brokers {
		opts = append(opts, fakekafka.Broker(int(b.ID), ""))
	}
	passwords := map[string]string{}
	for _, a := range s.Users {
		if a.Mechanism == "" {
			passwords[a.User] = a.Password
		}
	}
	for name, password := range passwords {
		opts = append(opts, fakekafka.User(name, password))
	}
	for name, value := range s.Values() {
		opts = append(opts, fakekafka.Config(name, value))
	}
	for _, t := range s.Topics {
		opts = append(opts, t.option(s.DefaultPartitions()))
	}
	return append(opts, s.Extra...)
}

// setInternal sets what has no public option, or none that checks anything.
func (s Spec) setInternal(o *core.Options) {
	b := &o.Broker
	b.Container = s.Container
	b.ZooKeeper, b.Racks = s.ZooKeeper, slices.Clone(s.Racks)
	b.Listeners, b.Mirrors = slices.Clone(s.Listeners), s.Mirrors
	b.Security.CADir, b.Security.ListenerTLS = s.TLS.Dir, s.Stores
	b.Security.Accounts = slices.DeleteFunc(slices.Clone(s.Users), func(a authn.Account) bool { return a.Mechanism == "" })
	b.Ports, b.LogDirs = map[int32]map[string]int32{}, map[int32]string{}
	for _, broker := range s.Brokers {
		b.Ports[broker.ID], b.Racks = broker.Ports, append(b.Racks, broker.Rack)
		b.LogDirs[broker.ID] = broker.LogDirs
	}
}

func (t TLS) config() *tls.Config {
	config := &tls.Config{ClientCAs: t.ClientCAs}
	if t.Certificate != nil {
		config.Certificates = []tls.Certificate{*t.Certificate}
	}
	return config
}

func (s Spec) validator() fakekafka.OAuthValidator {
	if len(s.Tokens) == 0 {
		return nil
	}
	return func(token string, _ map[string]string) (string, time.Time, error) {
		if s.Tokens[token] == "" {
			return "", time.Time{}, errors.New("no -oauth-token flag has it")
		}
		return s.Tokens[token], time.Time{}, nil
	}
}
