//go:build long

// Package kfake compares clients/kgotest/kfake with franz-go's kfake: their APIs, their results in
// one behavior suite, and their responses to the same requests. Each difference that remains must be
// in the table "known" and in docs/migrating.md.
package kfake

import (
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"maps"
	"net"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	theirs "github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	ours "github.com/fakekafka/fakekafka/clients/kgotest/kfake"
	"github.com/fakekafka/fakekafka/internal/testkit/testcache"
)

// setup describes a cluster of one broker that has the topic "t" with one partition.
type setup struct {
	versions   *kversion.Versions
	sasl, acls bool
	superusers [][3]string // mechanism, name and password
}

// cluster is a cluster of either package, in a synctest bubble.
type cluster struct {
	t       *testing.T
	dial    func(context.Context, string, string) (net.Conn, error)
	fault   func(theirs.Fault) (hits func() int)
	control func(func(kmsg.Request) (kmsg.Response, error, bool))
	topicID [16]byte
	seen    map[string]string // what the scenario has observed, by name
}

func (c *cluster) startTheirs(s setup) {
	network := new(theirs.VirtualNetwork)
	opts := []theirs.Opt{theirs.Ports(9092), theirs.ListenFn(network.Listen), theirs.SeedTopics(1, "t"), theirs.MaxVersions(s.versions)}
	if s.sasl {
		opts = append(opts, theirs.EnableSASL())
	}
	if s.acls {
		opts = append(opts, theirs.EnableACLs())
	}
	for _, u := range s.superusers {
		opts = append(opts, theirs.Superuser(u[0], u[1], u[2]))
	}
	k, err := theirs.NewCluster(opts...)
	c.must(err)
	c.t.Cleanup(k.Close)
	c.dial, c.control, c.topicID = network.DialContext, k.Control, k.TopicInfo("t").TopicID
	c.fault = func(f theirs.Fault) func() int { return k.Fault(f).Hits }
}

func (c *cluster) startOurs(s setup) {
	network := new(ours.VirtualNetwork)
	opts := []ours.Opt{ours.Ports(9092), ours.ListenFn(network.Listen), ours.SeedTopics(1, "t"), ours.MaxVersions(s.versions)}
	if s.sasl {
		opts = append(opts, ours.EnableSASL())
	}
	if s.acls {
		opts = append(opts, ours.EnableACLs())
	}
	for _, u := range s.superusers {
		opts = append(opts, ours.Superuser(u[0], u[1], u[2]))
	}
	k, err := ours.NewCluster(opts...)
	c.must(err)
	c.t.Cleanup(k.Close)
	c.dial, c.control, c.topicID = network.DialContext, k.Control, k.TopicInfo("t").TopicID
	c.fault = func(f theirs.Fault) func() int { return k.Fault(ours.Fault(f)).Hits }
}

func (c *cluster) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c *cluster) note(name string, value any) { c.seen[name] = fmt.Sprint(value) }

func (c *cluster) client(opts ...kgo.Opt) *kgo.Client {
	cl, err := kgo.NewClient(append(opts, kgo.SeedBrokers("localhost:9092"), kgo.Dialer(c.dial), kgo.ProducerBatchCompression(kgo.NoCompression()))...)
	c.must(err)
	c.t.Cleanup(cl.Close)
	return cl
}

// limit returns a context that ends after a minute of the bubble's time.
func (c *cluster) limit() context.Context {
	ctx, cancel := context.WithTimeout(c.t.Context(), time.Minute)
	c.t.Cleanup(cancel)
	return ctx
}

// ask sends a request on a new connection. It returns nil if the broker closes the connection.
func (c *cluster) ask(req kmsg.Request) kmsg.Response {
	conn, err := c.dial(c.t.Context(), "tcp", "localhost:9092")
	c.must(err)
	defer conn.Close()
	c.must(conn.SetDeadline(time.Now().Add(time.Minute)))
	_, err = conn.Write(kmsg.NewRequestFormatter(kmsg.FormatterClientID("raw")).AppendRequest(nil, req, 1))
	c.must(err)
	var size uint32
	if err = binary.Read(conn, binary.BigEndian, &size); err == io.EOF {
		return nil
	}
	c.must(err)
	frame := make([]byte, size)
	_, err = io.ReadFull(conn, frame)
	c.must(err)
	resp, body := req.ResponseKind(), frame[4:]
	if resp.IsFlexible() && req.Key() != kmsg.ApiVersions.Int16() {
		body = body[1:]
	}
	c.must(resp.ReadFrom(body))
	return resp
}

// record notes the fields of a request's response.
func (c *cluster) record(name string, req kmsg.Request) {
	resp := c.ask(req)
	if c.note(name+"closed", resp == nil); resp != nil {
		c.noteFields(name, reflect.ValueOf(resp).Elem())
	}
}

// uncompared are the fields with prose, addresses and random IDs, and the lists of all configs, APIs
// and features.
var uncompared = []string{
	"Version", "UnknownTags", "ErrorMessage", "Host", "TopicID", "MemberID", "LeaderID", "ProducerID", "ClientInstanceID",
	"SubscriptionID", "SessionID",
	"Configs", "ApiKeys", "SupportedFeatures", "FinalizedFeatures", "FinalizedFeaturesEpoch",
}

func (c *cluster) noteFields(path string, v reflect.Value) {
	switch v = reflect.Indirect(v); {
	case !v.IsValid():
		c.note(path, "") // clients treat null as empty
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() {
			if name := v.Type().Field(i).Name; !slices.Contains(uncompared, name) {
				c.noteFields(strings.TrimPrefix(path+"."+name, "."), v.Field(i))
			}
		}
	case v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Struct:
		c.note(path, v.Len())
		for i := range v.Len() {
			c.noteFields(fmt.Sprintf("%s[%d]", path, i), v.Index(i))
		}
	default:
		c.note(path, v.Interface())
	}
}

var listIndex = regexp.MustCompile(`\[\d+\]`)

// compare runs a scenario on a new cluster of each package, and checks that exactly the known
// observations differ. It skips those that only one run has, because a list's length or "closed"
// then differs too.
func compare(t *testing.T, name string, s setup, scenario func(*cluster)) {
	t.Run(name, func(t *testing.T) {
		t.Parallel()
		observe := func(start func(*cluster, setup)) map[string]string {
			seen := map[string]string{}
			synctest.Test(t, func(t *testing.T) {
				c := &cluster{t: t, seen: seen}
				start(c, s)
				scenario(c)
			})
			return seen
		}
		want, got := observe((*cluster).startTheirs), observe((*cluster).startOurs)
		if len(want) == 0 {
			t.Fatal("the scenario observes nothing")
		}
		differing := map[string]bool{}
		for _, key := range slices.Sorted(maps.Keys(want)) {
			if value, ok := got[key]; ok && value != want[key] {
				t.Logf("%s: kfake has %.200q, we have %.200q", key, want[key], value)
				differing[listIndex.ReplaceAllString(key, "")] = true
			}
		}
		if fields := strings.Join(slices.Sorted(maps.Keys(differing)), " "); fields != known[t.Name()].fields {
			t.Errorf("the differences are %q, but the known ones are %q", fields, known[t.Name()].fields)
		}
	})
}

func TestKnownDifferencesAreDocumented(t *testing.T) {
	t.Parallel()
	doc, err := os.ReadFile(testcache.Input("../../../docs/migrating.md"))
	if err != nil {
		t.Fatal(err)
	}
	for name, d := range known {
		if !strings.Contains(string(doc), "\n| "+d.row+" |") {
			t.Errorf("%s: docs/migrating.md has no row %q", name, d.row)
		}
	}
}
