package main

import (
	"context"
	"fmt"
	"io"
	"net"
	"reflect"
	"regexp"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/clienttests/conformance/internal/tree"
)

// runner records or replays one scenario.
type runner struct {
	sc          *Scenario
	bootstrap   string
	dialContext func(ctx context.Context, network, addr string) (net.Conn, error)
	runID       string // becomes part of every group, topic and transactional ID
	record      bool
	// defaultTimings accepts an earlier response, and any heartbeat interval in place of Kafka's.
	defaultTimings bool
	untilLimit     time.Duration // no "until" waits longer; 0: as the scenario says
	anyForm        bool          // do not check the form of placeholders
	trace          io.Writer     // receives each response; may be nil

	lastGot any
	env     *tree.Bindings
	conns   map[string]*conn
	coord   map[string]string
	async   map[string]*pendingReq
}

// fixedRunID is the run ID on a new broker. It makes the order and the coordinators of groups repeatable.
const fixedRunID = "0123abcd"

// stepGap precedes each step, so that in a bubble, as on a real clock, the step starts after the
// broker's work. The odd microsecond keeps steps from coinciding with the broker's periodic timers.
const stepGap = time.Millisecond + time.Microsecond

// kafkaHeartbeatInterval matches only Kafka's default, so a configured interval is still compared.
var kafkaHeartbeatInterval = regexp.MustCompile(`("HeartbeatIntervalMillis": )5000\b`)

// A difference is a step that did not go as recorded.
type difference struct {
	step    int    // counted from 1
	summary string // in the form of the lists of known differences
	err     error
}

// run plays the scenario and returns its differences. A recording stops at the first step that fails.
func (r *runner) run() (diffs []difference, err error) {
	r.env = &tree.Bindings{Values: map[string]string{}, Formats: r.sc.Formats}
	if r.anyForm {
		r.env.Formats = nil
	}
	r.conns, r.coord, r.async = map[string]*conn{}, map[string]string{}, map[string]*pendingReq{}
	defer func() {
		for _, c := range r.conns {
			c.close()
		}
	}()
	if err := r.setUp(r.freshNames()); err != nil {
		return nil, err
	}
	for i, s := range r.sc.Steps {
		if r.defaultTimings {
			s = relaxed(*s)
		}
		time.Sleep(stepGap)
		r.lastGot = nil
		if err := r.step(s); err != nil {
			detail := fmt.Errorf("step %d %s: %w", i+1, s.what(), err)
			if r.record {
				return nil, detail
			}
			diffs = append(diffs, difference{i + 1, r.describe(s, err), detail})
		}
	}
	return diffs, nil
}

// replay plays the scenario. It returns an error unless the differences are exactly the known ones.
func (r *runner) replay(known knownDifferences) error {
	diffs, err := r.run()
	if err != nil {
		return err
	}
	return known.check(r.sc.id, diffs)
}

// relaxed returns the step with the expectations that hold at default timings.
func relaxed(s Step) *Step {
	s.Expect = kafkaHeartbeatInterval.ReplaceAll(s.Expect, []byte(`$1"$$any"`))
	if len(s.ElapsedMs) == 2 {
		s.ElapsedMs = []int{0, s.ElapsedMs[1]}
	}
	return &s
}

// connTo returns the connection of the client with this label to a broker. It dials again if the
// connection has failed.
func (r *runner) connTo(label, addr string) (*conn, error) {
	key := label + "@" + addr
	c := r.conns[key]
	if c != nil {
		c.mu.Lock()
		dead := c.dead
		c.mu.Unlock()
		if dead == nil {
			return c, nil
		}
	}
	base, _, _ := strings.Cut(label, "/")
	c, err := r.dial(addr, "client-"+base)
	if err != nil {
		return nil, err
	}
	r.conns[key] = c
	return c, nil
}

func (r *runner) call(label, addr string, req kmsg.Request, timeout time.Duration) (kmsg.Response, time.Duration, error) {
	c, err := r.connTo(label, addr)
	if err != nil {
		return nil, 0, err
	}
	return wait(c.send(req), timeout)
}

func wait(p *pendingReq, timeout time.Duration) (kmsg.Response, time.Duration, error) {
	select {
	case rep := <-p.ch:
		return rep.resp, rep.at.Sub(p.sent), rep.err
	case <-time.After(timeout):
		return nil, timeout, fmt.Errorf("no answer within %s", timeout)
	}
}

// step plays one step.
func (r *runner) step(s *Step) error {
	if s.DelayMs > 0 {
		time.Sleep(time.Duration(s.DelayMs) * time.Millisecond)
	}
	timeout := 15 * time.Second
	if s.TimeoutMs > 0 {
		timeout = time.Duration(s.TimeoutMs) * time.Millisecond
	}
	switch {
	case s.Drop != "":
		for k, c := range r.conns {
			if strings.HasPrefix(k, s.Drop+"@") {
				c.close()
				delete(r.conns, k)
			}
		}
		return nil
	case s.Pending != "":
		return r.pending(s)
	case s.Await != "":
		p := r.async[s.Await]
		if p == nil {
			return fmt.Errorf("no asynchronous request %q", s.Await)
		}
		resp, took, err := wait(p, timeout)
		if err == nil {
			delete(r.async, s.Await)
		}
		return r.check(s, resp, took, err)
	case s.API == "":
		return nil
	case strings.HasPrefix(s.API, "@"):
		j, err := r.pseudo(s)
		if err != nil {
			return err
		}
		return r.compare(s, j)
	}
	req, err := r.request(s)
	if err != nil {
		return err
	}
	addr, err := r.target(req)
	if err != nil {
		return err
	}
	switch {
	case s.Async != "":
		c, err := r.connTo(s.Client, addr)
		if err != nil {
			return err
		}
		r.async[s.Async] = c.send(req)
		time.Sleep(100 * time.Millisecond) // let it arrive before the next step's request
		return nil
	case len(s.Until) > 0:
		return r.until(s, addr, req, timeout)
	case s.Times > 1:
		if err := r.repeat(s.Times-1, s.Client, addr, req, timeout); err != nil {
			return err
		}
	}
	resp, took, err := r.call(s.Client, addr, req, timeout)
	return r.check(s, resp, took, err)
}

// pending checks that an earlier request gets no response for the step's duration.
func (r *runner) pending(s *Step) error {
	p := r.async[s.Pending]
	if p == nil {
		return fmt.Errorf("no asynchronous request %q", s.Pending)
	}
	select {
	case rep := <-p.ch:
		p.ch <- rep
		if rep.err != nil {
			return rep.err
		}
		return errDiff{fmt.Errorf("answered after %s, expected no answer yet: %s", rep.at.Sub(p.sent).Round(time.Millisecond), tree.Short(toJSON(rep.resp)))}
	case <-time.After(time.Duration(s.ForMs) * time.Millisecond):
		return nil
	}
}

// request builds a step's request, with its placeholders filled in.
func (r *runner) request(s *Step) (kmsg.Request, error) {
	req, err := newRequest(s.API)
	if err != nil {
		return nil, err
	}
	v := req.MaxVersion()
	if s.Version != nil {
		v = *s.Version
	}
	req.SetVersion(v)
	if len(s.Request) == 0 {
		return req, nil
	}
	j, err := r.expand(s.Request)
	if err != nil {
		return nil, err
	}
	return req, fill(j, reflect.ValueOf(req).Elem(), s.API)
}

// expand parses JSON and replaces its placeholders.
func (r *runner) expand(raw []byte) (any, error) {
	j, err := tree.Parse(raw)
	if err != nil {
		return nil, err
	}
	return r.env.Substitute(j)
}

// until repeats a request until its response has the wanted fields, and then compares that
// response.
func (r *runner) until(s *Step, addr string, req kmsg.Request, timeout time.Duration) error {
	want, err := tree.Parse(s.Until)
	if err != nil {
		return err
	}
	every := time.Duration(max(s.EveryMs, 50)) * time.Millisecond
	limit := timeout
	if r.untilLimit > 0 {
		limit = min(limit, r.untilLimit)
	}
	deadline := time.Now().Add(limit)
	for {
		resp, took, err := r.call(s.Client, addr, req, timeout)
		if err != nil {
			return r.check(s, nil, took, err)
		}
		got := toJSON(resp)
		_, m := tree.Rules{Order: s.order(), Partial: true}.Match(want, got, r.env, "until")
		if m == nil {
			return r.check(s, resp, took, nil)
		}
		if time.Now().After(deadline) {
			r.lastGot = got
			return errDiff{fmt.Errorf("never met: %v", m)}
		}
		time.Sleep(every)
	}
}

// repeat sends a request n times, in pipelined groups, and ignores the contents of the responses.
func (r *runner) repeat(n int, client, addr string, req kmsg.Request, timeout time.Duration) error {
	for n > 0 {
		c, err := r.connTo(client, addr)
		if err != nil {
			return err
		}
		var ps []*pendingReq
		for ; n > 0 && len(ps) < 200; n-- {
			ps = append(ps, c.send(req))
		}
		for _, p := range ps {
			if _, _, err := wait(p, timeout); err != nil {
				return err
			}
		}
	}
	return nil
}
