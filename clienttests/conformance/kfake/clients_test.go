//go:build long

package kfake

import (
	"crypto/pbkdf2"
	"crypto/sha256"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

// outcome returns the name of an API error, "failed" for another error, or "ok".
func outcome(err error) string {
	var apiErr *kerr.Error
	switch {
	case errors.As(err, &apiErr):
		return apiErr.Message
	case err != nil:
		return "failed"
	}
	return "ok"
}

func TestLogins(t *testing.T) {
	t.Parallel()
	users := [][3]string{{"PLAIN", "a", "old"}, {"PLAIN", "a", "1"}, {"SCRAM-SHA-256", "a", "2"}, {"SCRAM-SHA-512", "b", "3"}}
	logins := map[string][]sasl.Mechanism{
		"anonymous":        nil,
		"PLAIN":            {plain.Auth{User: "a", Pass: "1"}.AsMechanism()},
		"SCRAM-SHA-256":    {scram.Auth{User: "a", Pass: "2"}.AsSha256Mechanism()},
		"SCRAM-SHA-512":    {scram.Auth{User: "b", Pass: "3"}.AsSha512Mechanism()},
		"admin":            {scram.Auth{User: "admin", Pass: "admin"}.AsSha256Mechanism()},
		"wrong password":   {plain.Auth{User: "a", Pass: "old"}.AsMechanism()},
		"other mechanism":  {plain.Auth{User: "b", Pass: "3"}.AsMechanism()},
		"other SCRAM hash": {scram.Auth{User: "a", Pass: "2"}.AsSha512Mechanism()},
	}
	for name, s := range map[string]setup{
		"NoUsers":         {},
		"Optional":        {superusers: users},
		"OptionalACLs":    {superusers: users, acls: true},
		"Required":        {superusers: users, sasl: true},
		"RequiredACLs":    {superusers: users, sasl: true, acls: true},
		"DefaultUser":     {sasl: true},
		"DefaultUserACLs": {sasl: true, acls: true},
	} {
		compare(t, name, s, func(c *cluster) {
			for login, mechanisms := range logins {
				req := c.request(kmsg.Metadata, `"Topics":[{"Topic":"t"}]`)
				resp, err := c.client(kgo.SASL(mechanisms...)).SeedBrokers()[0].Request(c.limit(), req)
				if c.note(login, "rejected"); err == nil {
					c.note(login, resp.(*kmsg.MetadataResponse).Topics[0].ErrorCode)
				}
			}
		})
	}
	compare(t, "Rejection", setup{superusers: users}, func(c *cluster) {
		c.note("error", outcome(c.client(kgo.SASL(logins["wrong password"]...)).Ping(c.limit())))
	})
	compare(t, "CreatedUser", setup{}, func(c *cluster) {
		salted, err := pbkdf2.Key(sha256.New, "2", []byte("salt"), 4096, sha256.Size)
		c.must(err)
		c.ask(&kmsg.AlterUserSCRAMCredentialsRequest{Upsertions: []kmsg.AlterUserSCRAMCredentialsRequestUpsertion{
			{Name: "a", Mechanism: 1, Iterations: 4096, Salt: []byte("salt"), SaltedPassword: salted},
		}})
		c.note("error", outcome(c.client(kgo.SASL(logins["SCRAM-SHA-256"]...)).Ping(c.limit())))
	})
}

func TestMaxVersions(t *testing.T) {
	t.Parallel()
	for name, versions := range map[string]*kversion.Versions{
		"0.8": kversion.V0_8_0(), "0.10": kversion.V0_10_2(), "0.11": kversion.V0_11_0(), "1.0": kversion.V1_0_0(),
		"2.0": kversion.V2_0_0(), "2.4": kversion.V2_4_0(), "3.5": kversion.V3_5_0(), "4.0": kversion.V4_0_0(),
	} {
		compare(t, name, setup{versions: versions}, func(c *cluster) {
			served := map[kmsg.Key]int16{}
			for _, api := range c.ask(&kmsg.ApiVersionsRequest{}).(*kmsg.ApiVersionsResponse).ApiKeys {
				if api.MinVersion <= api.MaxVersion {
					served[kmsg.Key(api.ApiKey)] = api.MaxVersion + 1
				}
			}
			for key := kmsg.Produce; key <= kmsg.CreatePartitions; key++ {
				if key != kmsg.ApiVersions || versions.HasKey(key.Int16()) {
					c.note(key.Name(), served[key]-1)
				}
			}
			c.record("metadata", c.request(kmsg.Metadata, `"Version":0,"Topics":[{"Topic":"t"}]`))
			if served[kmsg.Produce] == 0 {
				return
			}
			producer := c.client(kgo.TransactionalID("x"))
			c.must(producer.BeginTransaction())
			c.must(producer.ProduceSync(c.limit(), &kgo.Record{Topic: "t"}).FirstErr())
			c.must(producer.EndTransaction(c.limit(), kgo.TryCommit))
			consumer := c.client(kgo.ConsumerGroup("g"), kgo.ConsumeTopics("t"), kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.DisableAutoCommit())
			c.note("records", consumer.PollFetches(c.limit()).NumRecords())
			c.note("commit", outcome(consumer.CommitUncommittedOffsets(c.limit())))
		})
	}
}

// TestIdleRequests counts what a control function sees of an idle member in 32 s.
func TestIdleRequests(t *testing.T) {
	t.Parallel()
	for name, opt := range map[string]kgo.Opt{"Classic": kgo.ConsumerGroup("g"), "Share": kgo.ShareGroup("g")} {
		compare(t, name, setup{}, func(c *cluster) {
			var counts [kmsg.MaxKey + 1]atomic.Int32
			c.control(func(req kmsg.Request) (kmsg.Response, error, bool) {
				counts[req.Key()].Add(1)
				return nil, nil, false
			})
			go c.client(opt, kgo.ConsumeTopics("t")).PollFetches(c.limit())
			time.Sleep(32 * time.Second)
			// The other counts depend on random delays, or on the time of the first assignment.
			for _, key := range []kmsg.Key{kmsg.Fetch, kmsg.Heartbeat, kmsg.ShareGroupHeartbeat, kmsg.GetTelemetrySubscriptions} {
				c.note(key.Name(), counts[key].Load())
			}
		})
	}
}
