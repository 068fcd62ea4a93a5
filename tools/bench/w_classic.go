package main

import (
	"bytes"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// scripted is a member of a classic group that joins, syncs and heartbeats on a raw connection.
type scripted struct {
	c     *conn
	group string
	id    string
	gen   int32
	// assignment is what it sends as leader.
	assignment  []kmsg.SyncGroupRequestGroupAssignment
	leads       int           // members in the list it got as leader of gen, 0 as follower
	synced      atomic.Int32  // the last generation it synced in
	size        atomic.Int32  // leads, for others to read once synced has moved
	again       chan struct{} // signals that round has changed
	round       *atomic.Int32 // the number of rebalances that the workload has requested
	joinedRound int32         // the value of round in its last JoinGroup request
}

// wClassic measures rebalances in which all members of a large classic group rejoin at once. Unlike
// the first join, these include no initial delay and no heartbeat interval.
func wClassic(t Target) error {
	if isNull(t) {
		return nil
	}
	for _, n := range []int{100, 1000} {
		if !cfg.selects(fmt.Sprint("m", n)) {
			continue
		}
		if err := classicMembers(t, n); err != nil {
			return fmt.Errorf("%d members: %w", n, err)
		}
	}
	return nil
}

func classicMembers(t Target, n int) error {
	rounds := cfg.n(5)
	topic, group := uniq("c"), uniq("classic")
	b, err := t.Start(Opts{Topics: []Topic{{topic, 12}}})
	if err != nil {
		return err
	}
	defer b.Close()
	if err := findCoordinator(b.Addr(), group); err != nil {
		return err
	}
	r := rec{fmt.Sprintf("classic/m%d", n), t.Name()}
	fail := make(chan error, n)
	stop := make(chan struct{})
	defer close(stop)
	var round atomic.Int32
	members := make([]*scripted, n)
	for i := range members {
		c, err := dial(b.Addr())
		if err != nil {
			return err
		}
		defer c.Close()
		c.timeout = 2 * time.Minute
		members[i] = &scripted{c: c, group: group, round: &round, again: make(chan struct{}, 1)}
	}
	start := time.Now()
	for _, m := range members {
		go func() {
			if err := m.run(topic, stop); err != nil {
				fail <- err
			}
		}()
	}
	gen, err := allSynced(members, 0, fail)
	if err != nil {
		return err
	}
	r.put("first_all_synced", ms(time.Since(start)), "ms", n)
	mt := startMeter(b)
	var took []time.Duration
	for range rounds {
		t0 := time.Now()
		round.Add(1)
		for _, m := range members {
			select {
			case m.again <- struct{}{}:
			default:
			}
		}
		if gen, err = allSynced(members, gen, fail); err != nil {
			return err
		}
		took = append(took, time.Since(t0))
	}
	_, total, server := mt.stop()
	r.dist("rejoin_all_synced", took)
	r.put("cpu_total", ms(total)/float64(rounds), "ms", n)
	if server > 0 {
		r.put("cpu_server", ms(server)/float64(rounds), "ms", n)
	}
	return nil
}

// allSynced waits until every member has synced in one generation above after, whose leader saw them all.
func allSynced(members []*scripted, after int32, fail chan error) (int32, error) {
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(time.Millisecond) {
		select {
		case err := <-fail:
			return 0, err
		default:
		}
		gen, size, one := members[0].synced.Load(), int32(0), true
		for _, m := range members {
			one = one && m.synced.Load() == gen
			size = max(size, m.size.Load())
		}
		if one && gen > after && int(size) == len(members) {
			return gen, nil
		}
	}
	return 0, fmt.Errorf("the members did not sync in one generation within a minute")
}

// run joins, syncs and heartbeats until stop is closed. It rejoins when the group rebalances or a
// new round starts.
func (m *scripted) run(topic string, stop chan struct{}) error {
	for {
		if err := m.join(topic); err != nil {
			return err
		}
		stable, err := m.sync()
		for stable && err == nil {
			select {
			case <-stop:
				return nil
			case <-m.again:
				stable = m.joinedRound == m.round.Load() // a heartbeat may have made it rejoin already
			case <-time.After(300 * time.Millisecond):
				stable, err = m.beat()
			}
		}
		if err != nil {
			select {
			case <-stop:
				return nil
			default:
				return err
			}
		}
	}
}

func (m *scripted) join(topic string) error {
	for {
		req := kmsg.NewPtrJoinGroupRequest()
		req.Group, req.MemberID, req.ProtocolType = m.group, m.id, "consumer"
		req.SessionTimeoutMillis, req.RebalanceTimeoutMillis = 60_000, 60_000
		meta := kmsg.NewConsumerMemberMetadata()
		// With unchanged metadata, a follower's join would not start a rebalance.
		m.joinedRound = m.round.Load()
		meta.Topics, meta.UserData = []string{topic}, []byte{byte(m.joinedRound)}
		p := kmsg.NewJoinGroupRequestProtocol()
		p.Name, p.Metadata = "range", meta.AppendTo(nil)
		req.Protocols = append(req.Protocols, p)
		kr, err := m.c.do(req)
		if err != nil {
			return err
		}
		resp := kr.(*kmsg.JoinGroupResponse)
		switch resp.ErrorCode {
		case 0:
			m.id, m.gen, m.leads = resp.MemberID, resp.Generation, len(resp.Members)
			m.members(resp)
			return nil
		case 79:
			m.id = resp.MemberID
		case 14, 15, 16, 27:
			time.Sleep(20 * time.Millisecond)
		default:
			return fmt.Errorf("join: error code %d", resp.ErrorCode)
		}
	}
}

// members prepares the assignments that the leader sends in its SyncGroup request.
func (m *scripted) members(resp *kmsg.JoinGroupResponse) {
	m.assignment = m.assignment[:0]
	for i := range resp.Members {
		a := kmsg.NewSyncGroupRequestGroupAssignment()
		a.MemberID = resp.Members[i].MemberID
		a.MemberAssignment = assignmentOf(a.MemberID)
		m.assignment = append(m.assignment, a)
	}
}

// assignmentOf returns an assignment without partitions that identifies its member.
func assignmentOf(memberID string) []byte {
	return (&kmsg.ConsumerMemberAssignment{UserData: []byte(memberID)}).AppendTo(nil)
}

// sync reports whether the member received its assignment. If not, it must rejoin.
func (m *scripted) sync() (bool, error) {
	req := kmsg.NewPtrSyncGroupRequest()
	typ, name := "consumer", "range"
	req.Group, req.MemberID, req.Generation, req.ProtocolType, req.Protocol = m.group, m.id, m.gen, &typ, &name
	req.GroupAssignment = m.assignment
	kr, err := m.c.do(req)
	if err != nil {
		return false, err
	}
	resp := kr.(*kmsg.SyncGroupResponse)
	switch code := resp.ErrorCode; code {
	case 0:
		if !bytes.Equal(resp.MemberAssignment, assignmentOf(m.id)) {
			return false, fmt.Errorf("sync: member %s got a wrong assignment", m.id)
		}
		m.size.Store(int32(m.leads))
		m.synced.Store(m.gen)
		return true, nil
	case 22, 27:
		return false, nil
	default:
		return false, fmt.Errorf("sync: error code %d", code)
	}
}

func (m *scripted) beat() (bool, error) {
	req := kmsg.NewPtrHeartbeatRequest()
	req.Group, req.MemberID, req.Generation = m.group, m.id, m.gen
	kr, err := m.c.do(req)
	if err != nil {
		return false, err
	}
	switch code := kr.(*kmsg.HeartbeatResponse).ErrorCode; code {
	case 0:
		return true, nil
	case 22, 27:
		return false, nil
	default:
		return false, fmt.Errorf("heartbeat: error code %d", code)
	}
}
