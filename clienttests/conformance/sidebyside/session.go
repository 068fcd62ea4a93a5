package main

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/clienttests/conformance/internal/tree"
)

const (
	connections     = 4
	parkedAfter     = 250 * time.Millisecond // without a response from either broker
	responseTimeout = 3 * time.Second        // for the second response, after the first has arrived
)

// side is one of the two brokers in a sequence.
type side struct {
	addr  string
	conns [connections]*conn
	state *brokerState
	names *names
}

func newSide(addr, prefix string) (*side, error) {
	s := &side{addr: addr, state: newBrokerState(prefix), names: newNames()}
	for i := range s.conns {
		if err := s.dial(i); err != nil {
			s.close()
			return nil, err
		}
	}
	return s, nil
}

// dial replaces a connection.
func (s *side) dial(i int) (err error) {
	if s.conns[i] != nil {
		s.conns[i].close()
	}
	s.conns[i], err = dial(s.addr)
	return err
}

func (s *side) close() {
	for _, c := range s.conns {
		if c != nil {
			c.close()
		}
	}
}

// session runs one sequence on both sides.
type session struct {
	area        *area
	served      versions
	kafka, ours *side
	parked      [connections]*parkedRequest
	trace       func(string) // receives each request and its response; may be nil
	requests    int          // compared so far
	known       map[string]int
	diverged    bool // an intended difference occurred, so later responses may differ too
}

// parkedRequest is a JoinGroup or SyncGroup that waits for other members on both brokers.
type parkedRequest struct{ kafka, ours kmsg.Request }

// run prepares the area and runs the steps, up to the first difference. It returns an error if the
// sequence could not be run.
func (s *session) run(steps []step) (*difference, error) {
	trace := s.trace
	s.trace = nil
	if d, err := s.prepare(); d != nil || err != nil {
		return d, err
	}
	s.trace = trace
	for i, st := range steps {
		var d *difference
		var err error
		if s.area.pausesAt(st) {
			s.traceText(fmt.Sprintf("a pause of %v", s.area.pause))
			time.Sleep(s.area.pause)
			d, err = s.collectParked()
		}
		if d == nil && err == nil {
			d, err = s.step(st)
		}
		if d == nil && err == nil {
			d, err = s.collectParked()
		}
		if d != nil {
			d.step = i
		}
		if d != nil || err != nil || s.diverged {
			return d, err
		}
	}
	return nil, nil
}

// step sends the step's request on a connection that has no parked request.
func (s *session) step(st step) (*difference, error) {
	slot := int(st.seed % connections)
	for range connections {
		if s.parked[slot] == nil {
			break
		}
		slot = (slot + 1) % connections
	}
	if p := s.parked[slot]; p != nil { // every connection is waiting, so one request is abandoned
		s.kafka.state.stopWaiting(p.kafka)
		s.ours.state.stopWaiting(p.ours)
		if err := s.redial(slot); err != nil {
			return nil, err
		}
	}
	kafkaReq, mutations := s.area.request(st, s.kafka.state, s.served)
	ourReq, _ := s.area.request(st, s.ours.state, s.served)
	return s.exchange(slot, kafkaReq, ourReq, mutations)
}

// outgoing is a request for one broker, and the frame that carries it.
type outgoing struct {
	request kmsg.Request
	frame   []byte
}

// encodeBoth encodes each broker's request, and returns the mutations that it applied. If a mutated
// frame can still be decoded, the decoded request replaces the original one.
func encodeBoth(kafkaReq, ourReq kmsg.Request, mutations []mutation) (kafka, ours outgoing, applied []mutation) {
	kafkaFrame, ourFrame, applied := mutate(frameOf(kafkaReq), frameOf(ourReq), mutations)
	kafkaDecoded, ourDecoded := decodeRequest(kafkaFrame, kafkaReq), decodeRequest(ourFrame, ourReq)
	// If a mutation makes an ID decode as another field, its effect differs between the brokers.
	effectsDiffer := (kafkaDecoded == nil) != (ourDecoded == nil)
	if effectsDiffer || isUnsafe(kafkaDecoded) {
		return outgoing{kafkaReq, frameOf(kafkaReq)}, outgoing{ourReq, frameOf(ourReq)}, nil
	}
	if len(applied) > 0 && kafkaDecoded != nil {
		kafkaReq, ourReq = kafkaDecoded, ourDecoded
	}
	return outgoing{kafkaReq, kafkaFrame}, outgoing{ourReq, ourFrame}, applied
}

// exchange sends a request to both brokers on the connections of one slot, and compares the responses.
func (s *session) exchange(slot int, kafkaReq, ourReq kmsg.Request, mutations []mutation) (*difference, error) {
	s.requests++
	kafka, ours, mutations := encodeBoth(kafkaReq, ourReq, mutations)
	s.kafka.conns[slot].send(kafka.frame)
	s.ours.conns[slot].send(ours.frame)
	mayWait := kafkaReq.Key() == int16(kmsg.JoinGroup) || kafkaReq.Key() == int16(kmsg.SyncGroup)
	k, o := s.await(slot, mayWait)
	if mayWait && k.status == noResponse && o.status == noResponse {
		s.traceRequest(kafka.request, mutations, "waits")
		s.parked[slot] = &parkedRequest{kafka.request, ours.request}
		s.kafka.state.startWaiting(kafka.request)
		s.ours.state.startWaiting(ours.request)
		return nil, nil
	}
	kafkaResult, ourResult := s.readWithRetries(slot, kafka, ours, k, o)
	d := s.compare(kafka.request, ours.request, kafkaResult, ourResult)
	s.traceRequest(kafka.request, mutations, kafkaResult.String())
	if d != nil {
		d.frame, d.mutations = kafka.frame, mutations
	} else {
		s.settle(kafka.request, kafkaResult)
	}
	if kafkaResult.status != responded || ourResult.status != responded {
		if err := s.redial(slot); err != nil {
			return nil, err
		}
	}
	return d, nil
}

// readWithRetries decodes the outcomes k and o. While their difference may be temporary, it repeats
// the request on the broker that is busy or lags, for about a second.
func (s *session) readWithRetries(slot int, kafka, ours outgoing, k, o outcome) (kafkaResult, ourResult result) {
	kafkaNames, ourNames := s.kafka.names.clone(), s.ours.names.clone()
	kafkaResult, ourResult = s.kafka.read(k, kafka.request), s.ours.read(o, ours.request)
	key := kafka.request.Key()
	for range 40 {
		if !onlyOneIsBusy(kafkaResult, ourResult) && !mayBeStale(key, kafkaResult, ourResult) {
			break
		}
		time.Sleep(25 * time.Millisecond)
		onlyOurs := isBusy(ourResult) && !isBusy(kafkaResult)
		if !onlyOurs {
			s.kafka.names = kafkaNames.clone()
			kafkaResult = s.kafka.resend(slot, kafka)
		}
		if onlyOurs || readsGroups(key) {
			s.ours.names = ourNames.clone()
			ourResult = s.ours.resend(slot, ours)
		}
	}
	return kafkaResult, ourResult
}

func (a result) String() string {
	if a.tree == nil {
		return a.status
	}
	return tree.Flat(a.tree)
}

// await waits for the outcomes on both brokers. If the request may wait for other members, it gives
// up sooner.
func (s *session) await(slot int, mayWait bool) (kafka, ours outcome) {
	first := responseTimeout
	if mayWait {
		first = parkedAfter
	}
	k, o := s.kafka.conns[slot], s.ours.conns[slot]
	ours = o.await(first)
	if ours.status == noResponse {
		kafka = k.await(time.Millisecond)
		if kafka.status != noResponse {
			ours = o.await(responseTimeout)
		}
		return kafka, ours
	}
	return k.await(responseTimeout), ours
}

// resend repeats a request on one side.
func (s *side) resend(slot int, out outgoing) result {
	s.conns[slot].send(out.frame)
	return s.read(s.conns[slot].await(responseTimeout), out.request)
}

// compare returns the difference between two results, or nil. If they are equal, it updates the
// state of each side.
func (s *session) compare(kafkaReq, ourReq kmsg.Request, k, o result) *difference {
	where, want, got := firstDifference(k, o)
	if where == "" {
		if k.status == responded && k.response != nil && o.response != nil {
			s.kafka.state.update(kafkaReq, k.response)
			s.ours.state.update(ourReq, o.response)
		}
		return nil
	}
	if row := intendedDifference(kafkaReq, k, o); row != "" {
		s.known[row]++
		s.diverged = true
		return nil
	}
	return &difference{request: kafkaReq, prefix: s.kafka.state.prefix, kafka: k, ours: o, where: where, want: want, got: got}
}

// collectParked compares the responses that parked requests have received in the meantime.
func (s *session) collectParked() (*difference, error) {
	if !slices.ContainsFunc(s.parked[:], func(p *parkedRequest) bool { return p != nil }) {
		return nil, nil
	}
	time.Sleep(15 * time.Millisecond)
	for slot, p := range s.parked {
		if p == nil {
			continue
		}
		k, o := s.kafka.conns[slot].await(time.Millisecond), s.ours.conns[slot].await(time.Millisecond)
		if k.status == noResponse && o.status == noResponse {
			continue
		}
		if k.status == noResponse {
			k = s.kafka.conns[slot].await(responseTimeout)
		}
		if o.status == noResponse {
			o = s.ours.conns[slot].await(responseTimeout)
		}
		s.parked[slot] = nil
		kafkaResult, ourResult := s.kafka.read(k, p.kafka), s.ours.read(o, p.ours)
		s.traceRequest(p.kafka, nil, "after all: "+kafkaResult.String())
		if d := s.compare(p.kafka, p.ours, kafkaResult, ourResult); d != nil {
			d.late = true
			return d, nil
		}
		if kafkaResult.status != responded || ourResult.status != responded {
			if err := s.redial(slot); err != nil {
				return nil, err
			}
		}
	}
	return nil, nil
}

func (s *session) redial(slot int) error {
	s.parked[slot] = nil
	if err := s.kafka.dial(slot); err != nil {
		return err
	}
	return s.ours.dial(slot)
}

func (s *session) traceRequest(q kmsg.Request, mutations []mutation, response string) {
	if s.trace == nil {
		return
	}
	text := fmt.Sprintf("%s v%d %s", kmsg.NameForKey(q.Key()), q.GetVersion(), tree.Flat(treeOf(q)))
	for _, m := range mutations {
		text += "; " + m.text
	}
	s.traceText(fmt.Sprintf("%s\n    -> %s", abbreviate(text), abbreviate(response)))
}

func (s *session) traceText(text string) {
	if s.trace != nil {
		s.trace(strings.ReplaceAll(text, s.kafka.state.prefix, "~"))
	}
}
