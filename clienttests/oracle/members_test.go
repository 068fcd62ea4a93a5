//go:build long

package oracle

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/fakekafka"
)

var pattern = regexp.MustCompile(`^(a|d[0-9]+)$`)

type member struct {
	name               string
	protocol           protocol
	assignors          []string
	topics             []string // nil if it subscribes to pattern
	static, supervised bool

	*incarnation
	incarnations int
	running      bool
	silent       bool // paused, crashed or stopped, but still in the group
	app          *fakekafka.App
	configs      chan clientConfig // for the next incarnation of app
}

func (m *member) String() string {
	return fmt.Sprintf("%s (%s %v, topics %v, static=%t, supervised=%t)", m.name,
		[]string{"eager", "cooperative", "KIP-848"}[m.protocol], m.assignors, m.topics, m.static, m.supervised)
}

func (m *member) subscribes(topic string) bool {
	return slices.Contains(m.topics, topic) || m.topics == nil && pattern.MatchString(topic)
}

// memberName converts a client ID, instance ID or process name to the name of its member.
func memberName(id string) string {
	name, _, _ := strings.Cut(id, ".")
	return name
}

// newMember returns a random member that has not started.
func (w *world) newMember(p protocol) *member {
	m := &member{
		name: fmt.Sprint("m", len(w.all)+1), protocol: p, configs: make(chan clientConfig, 1),
		static: w.random.IntN(4) == 0 && w.allowsStatic(p), supervised: w.random.IntN(3) == 0,
		topics: pick(w.random, [][]string{{"a"}, {"a"}, {"a", "b"}, {"a", "b"}, {"a", "c"}, {"a", "b", "c"}, {"b"}, {"b", "c"}}),
	}
	if p == kip848 {
		m.assignors = pick(w.random, [][]string{{"uniform"}, {"uniform"}, {"range"}})
	} else {
		m.assignors = pick(w.random, w.lib.offers[p])
	}
	if len(w.members) > 0 && w.random.IntN(2) == 0 && w.members[0].topics != nil {
		m.topics = w.members[0].topics
	}
	w.all = append(w.all, m)
	return m
}

func (m *member) subscribeTo(topic string) {
	if !m.subscribes(topic) {
		m.topics = append(slices.Clone(m.topics), topic)
	}
}

func (w *world) allowsStatic(p protocol) bool {
	if p == kip848 {
		return w.lib.static848
	}
	return w.lib.static
}

// add starts a member that is not in the group.
func (w *world) add(m *member) {
	w.members = append(w.members, m)
	w.startClient(m, func() {})
}

// startClient starts a new incarnation. It calls starting before the client exists, but after a
// supervised process has begun to run.
func (w *world) startClient(m *member, starting func()) {
	m.incarnations++
	clientID := m.name
	if !m.supervised {
		clientID = fmt.Sprint(m.name, ".", m.incarnations)
	}
	w.arriveEverywhere()
	in := w.rec.newIncarnation(m.name, clientID)
	c := clientConfig{
		ctx: context.Background(), addr: w.k.Bootstrap(), dial: w.dial, group: w.g.ID(), clientID: in.clientID,
		protocol: m.protocol, assignors: m.assignors, topics: m.topics, missing: without(m.topics, w.topics...),
		latest: w.latest, readCommitted: w.readCommitted, overlap: w.overlap.Load, rack: w.rack, events: application{in, w},
	}
	if in.adapted = w.adapted; in.adapted {
		c.target = w.k
	}
	if m.topics == nil {
		c.regex = pattern.String()
	}
	if m.static {
		c.instanceID = m.name
		w.seen.add("member: static")
	}
	if len(m.assignors) > 1 {
		w.seen.add("member: several assignors")
	}
	m.incarnation, m.running, m.silent = in, true, false
	w.do(nil, "start %s", m)
	if m.supervised {
		w.supervise(m)
		starting()
		m.configs <- c
	} else {
		starting()
		w.connect(c)
	}
	<-in.started
	if in.client == nil {
		w.t.FailNow()
	}
}

func (w *world) connect(c clientConfig) {
	defer close(c.events.started)
	c.addr = firstAddr(c.addr)
	cl, err := w.lib.start(c)
	if err != nil {
		w.t.Errorf("CLIENTS: starting %s: %v", c.clientID, err)
		return
	}
	c.events.client = cl
}

func firstAddr(bootstrap string) string {
	addr, _, _ := strings.Cut(bootstrap, ",")
	return addr
}

func (w *world) supervise(m *member) {
	w.seen.add("member: supervised")
	if m.app != nil {
		w.must(m.app.Restart())
		return
	}
	m.app = w.k.Go(m.name, func(ctx context.Context, p *fakekafka.Process) error {
		select {
		case <-ctx.Done():
		case c := <-m.configs:
			c.ctx, c.addr, c.dial = p.Context(), p.Bootstrap(), p.DialContext
			if c.target != nil {
				c.target = p
			}
			if w.connect(c); c.events.client != nil {
				<-ctx.Done()
				c.events.client.close()
			}
		}
		return nil
	})
}

// stopClient closes a member's client gracefully. A static member stays in the group.
func (w *world) stopClient(m *member) {
	if !m.running {
		return
	}
	w.do(func() { m.ended = true }, "stop %s", m.name)
	m.running, m.silent = false, true
	if m.supervised {
		w.must(m.app.Stop())
	} else if m.client != nil {
		m.client.close()
	}
}

// forget notes that a member is about to be removed from the group.
func (w *world) forget(m *member, how string) {
	w.members = without(w.members, m)
	w.do(func() {
		w.rec.remove(m.name)
		m.joined, m.offers = false, nil
		clear(m.holds)
	}, "%s %s", m.name, how)
}

// subscribers needs the record's lock.
func (w *world) subscribers() subscribers {
	s := subscribers{}
	for p := range w.rec.partitions {
		s[p] = nil
		for _, m := range w.members {
			if m.subscribes(p.topic) {
				s[p] = append(s[p], m.name)
			}
		}
	}
	return s
}

func (w *world) anyMember(is func(*member) bool) bool { return slices.ContainsFunc(w.members, is) }

func (w *world) isRead(topic string) bool {
	return w.anyMember(func(m *member) bool { return m.subscribes(topic) })
}

func (w *world) member(name string) *member {
	return w.all[slices.IndexFunc(w.all, func(m *member) bool { return m.name == name })]
}

// ownerOf waits until the callbacks name an owner.
func (w *world) ownerOf(p partition) *member {
	var name string
	w.awaitTruth("an owner of "+p.String(), func() bool { name = w.rec.owners[p]; return name != "" })
	return w.member(name)
}

func isSilent(m *member) bool  { return m.silent }
func isKIP848(m *member) bool  { return m.protocol == kip848 }
func isClassic(m *member) bool { return m.protocol != kip848 }
