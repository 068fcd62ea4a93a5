package transport

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// This file records the rejections that keep a consumer from its records. The errors in journal.Clients
// cannot decide a wait: they include those of rules, and any client with the same ID can end them.

const (
	maxLockouts      = 256 // the oldest make room
	maxLockoutTopics = 100 // a larger subscription counts as unknown
)

// Lockout is the latest rejection of a client's connection, join, or access to a topic or a group.
type Lockout struct {
	Client journal.ClientKey // its Scope is also known from the name of a client that has sent no request
	At     time.Time         // on the wall clock

	// These fields are zero if the broker has rejected the connection, as after a failed login.
	Key    wire.Key
	Code   wire.Code
	Group  string
	Topics []string // that the client has asked for; nil if they are unknown

	conn       *Conn
	restarts   uint64 // of the connection's owner
	reconnects bool   // the client may close the connection before it tries again
}

// IsOfConnection reports whether the broker has rejected the connection before it served a request.
func (l Lockout) IsOfConnection() bool { return l.Code == wire.None }

// HidesClose reports whether the client disconnects between its attempts, so that its close has no effect.
func (l Lockout) HidesClose() bool { return l.reconnects }

// IsGone reports whether the client has closed, or its process has ended or is stopping.
func (l Lockout) IsGone() bool {
	if o := l.conn.Owner; o != nil && (o.CutOff.Load() || o.IsStopping() || o.IsReplacedSince(l.restarts)) {
		return true
	}
	return !l.conn.IsOpen() && !l.conn.WasCutOff() && !l.reconnects && !l.StallsProcess()
}

// StallsProcess reports whether a consumer's request of a process was rejected, and that process is connected
// but has neither fetched nor produced. A Metadata request does not count, because a producer sends it too.
func (l Lockout) StallsProcess() bool {
	o, isOfConsumer := l.conn.Owner, !l.IsOfConnection() && l.Key != wire.Metadata
	return o != nil && isOfConsumer && !o.Working.Load() && l.conn.server.set.Journal.Clients.IsConnected(l.Client)
}

// isRepeatOf reports whether both have the same client, and the same group or topic.
func (l Lockout) isRepeatOf(old Lockout) bool {
	return l.Client == old.Client && l.Group == old.Group && (l.Group != "" || slices.Equal(l.Topics, old.Topics))
}

type lockouts struct {
	mu   sync.Mutex
	list []Lockout // oldest first
}

// Lockouts returns the recorded rejections, oldest first.
func (ns *Servers) Lockouts() []Lockout {
	ns.lockouts.mu.Lock()
	defer ns.lockouts.mu.Unlock()
	return slices.Clone(ns.lockouts.list)
}

// lockoutKey returns the Client of the connection's lockouts.
func (c *Conn) lockoutKey() journal.ClientKey {
	key := c.ClientKey()
	key.Name, key.Scope = display.Bounded(c.clientName(key.Name)), c.likelyScope()
	return key
}

// likelyScope is like Scope, but prefers the scope in the name of the client or its process.
func (c *Conn) likelyScope() string {
	return cmp.Or(journal.ScopeOf(c.FullName(c.ClientID())), c.Scope())
}

func (c *Conn) addLockout(l Lockout) {
	l.Client, l.At, l.conn = c.lockoutKey(), time.Now(), c
	l.Group = strings.Clone(display.Bounded(l.Group))
	for i, topic := range l.Topics {
		l.Topics[i] = strings.Clone(display.Bounded(topic))
	}
	if c.Owner != nil {
		l.restarts = c.Owner.Restarts.Load()
	}
	all := &c.server.set.lockouts
	all.mu.Lock()
	defer all.mu.Unlock()
	if i := slices.IndexFunc(all.list, l.isRepeatOf); i >= 0 {
		l.reconnects = l.reconnects || all.list[i].reconnects || !all.list[i].conn.IsOpen()
		all.list = slices.Delete(all.list, i, i+1)
	} else if len(all.list) == maxLockouts {
		all.list = slices.Delete(all.list, 0, 1)
	}
	all.list = append(all.list, l)
}

func (r *Request) addLockout(l Lockout) {
	if c := r.Conn(); c != nil {
		l.Key, l.reconnects = r.Key, r.Traits().Has(clientprofile.DisconnectsToRejoin)
		c.addLockout(l)
	}
}

// endLockout forgets the rejections of a client that has joined a group. Nothing ends that of a login,
// because the client that logs in next may only share its name.
func (c *Conn) endLockout(group string) {
	ns, joined := c.server.set, Lockout{Client: c.lockoutKey(), Group: display.Bounded(group)}
	ns.lockouts.mu.Lock()
	defer ns.lockouts.mu.Unlock()
	if i := slices.IndexFunc(ns.lockouts.list, joined.isRepeatOf); i >= 0 {
		ns.lockouts.list = slices.Delete(ns.lockouts.list, i, i+1)
		ns.Loop.Notify()
	}
}

// NoteDeniedTopic records that the ACLs deny the request a topic, if a consumer needs such a request.
func (r *Request) NoteDeniedTopic(topic string) {
	if r.Key == wire.Metadata || r.Key == wire.Fetch {
		r.addLockout(Lockout{Code: wire.TopicAuthorizationFailed, Topics: []string{topic}})
	}
}

// NoteDeniedGroup is NoteDeniedTopic for a group. TrackLockouts records a denied join.
func (r *Request) NoteDeniedGroup(group string) {
	if r.Key == wire.FindCoordinator {
		r.addLockout(Lockout{Code: wire.GroupAuthorizationFailed, Group: group})
	}
}

// TrackLockouts is the stage that records the results of joins. It follows fault injection, so it does not
// see the errors of rules and hooks.
func TrackLockouts(r *Request, next Handler) (protocol.Response, error) {
	c := r.Conn()
	if !c.isServed.Load() && !wire.PrecedesLogin(r.Key) {
		c.isServed.Store(true)
	}
	resp, err := next(r)
	if _, isJoin := wire.JoinOf(r.Body); !isJoin || err != nil || !wire.IdentifiesConsumer(r.Body) {
		return resp, err
	}
	switch code := protocol.FirstFailure(resp).Code; {
	case code == wire.None:
		c.endLockout(wire.GroupOf(r.Body))
	case wire.RejectsJoin(code):
		r.addLockout(Lockout{Code: code, Group: wire.GroupOf(r.Body), Topics: subscriptionOf(r.Body)})
	}
	return resp, nil
}

// subscriptionOf returns a copy of the topics in a join, or nil if it does not list them all.
func subscriptionOf(join kmsg.Request) (topics []string) {
	switch req := join.(type) {
	case *kmsg.JoinGroupRequest:
		if len(req.Protocols) > 0 {
			var sub kmsg.ConsumerMemberMetadata
			_ = sub.ReadFrom(req.Protocols[0].Metadata) // the topics come first, and kafka-go omits a later field
			topics = sub.Topics
		}
	case *kmsg.ConsumerGroupHeartbeatRequest:
		if req.SubscribedTopicRegex == nil || *req.SubscribedTopicRegex == "" {
			topics = req.SubscribedTopicNames
		}
	case *kmsg.ShareGroupHeartbeatRequest:
		topics = req.SubscribedTopicNames
	}
	if len(topics) == 0 || len(topics) > maxLockoutTopics {
		return nil
	}
	return slices.Clone(topics)
}
