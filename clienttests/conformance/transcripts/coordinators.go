package main

import (
	"cmp"
	"fmt"
	"net"
	"reflect"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// The coordinator types of FindCoordinator.
const (
	groupCoordinator int8 = 0
	txnCoordinator   int8 = 1
)

// target returns the address to send a request to. That is the coordinator of its transactional ID or
// group if it has one, and otherwise the bootstrap broker.
func (r *runner) target(req kmsg.Request) (string, error) {
	switch req.(type) {
	case *kmsg.FindCoordinatorRequest, *kmsg.ListGroupsRequest, *kmsg.MetadataRequest,
		*kmsg.CreateTopicsRequest, *kmsg.DeleteTopicsRequest:
		return r.bootstrap, nil
	}
	message := reflect.ValueOf(req).Elem()
	kind, key := groupCoordinator, groupOf(message)
	// TxnOffsetCommit has a transactional ID, but goes to the group's coordinator.
	if id := message.FieldByName("TransactionalID"); id.IsValid() && req.Key() != kmsg.TxnOffsetCommit.Int16() {
		kind, key = txnCoordinator, stringOf(reflect.Indirect(id))
	}
	if key == "" {
		return r.bootstrap, nil
	}
	return r.coordinator(kind, key)
}

// groupOf returns the first group that a request names, or "" if it names none. It ignores the
// nullable GroupID of ShareFetch and ShareAcknowledge, which are not for the coordinator.
func groupOf(message reflect.Value) string {
	group := cmp.Or(stringOf(message.FieldByName("Group")), stringOf(message.FieldByName("GroupID")))
	groups := message.FieldByName("Groups")
	if group != "" || groups.Kind() != reflect.Slice || groups.Len() == 0 {
		return group
	}
	first := groups.Index(0)
	if first.Kind() == reflect.Struct {
		return stringOf(first.FieldByName("Group"))
	}
	return stringOf(first)
}

// stringOf returns "" for a missing field, and for one that is not a string.
func stringOf(field reflect.Value) string {
	if field.Kind() != reflect.String {
		return ""
	}
	return field.String()
}

// coordinator returns the address of the coordinator of a group or a transactional ID. It looks each
// one up once in a run.
func (r *runner) coordinator(kind int8, key string) (string, error) {
	ck := fmt.Sprintf("%d/%s", kind, key)
	if a, ok := r.coord[ck]; ok {
		return a, nil
	}
	deadline := time.Now().Add(20 * time.Second)
	for {
		req := kmsg.NewPtrFindCoordinatorRequest()
		req.Version = 4
		req.CoordinatorType = kind
		req.CoordinatorKeys = []string{key}
		resp, _, err := r.call("setup", r.bootstrap, req, 10*time.Second)
		if err != nil {
			return "", err
		}
		cs := resp.(*kmsg.FindCoordinatorResponse).Coordinators
		if len(cs) == 1 && cs[0].ErrorCode == 0 {
			a := net.JoinHostPort(cs[0].Host, strconv.Itoa(int(cs[0].Port)))
			r.coord[ck] = a
			return a, nil
		}
		if time.Now().After(deadline) {
			return "", fmt.Errorf("no coordinator for %q", key)
		}
		time.Sleep(100 * time.Millisecond)
	}
}

// awaitGroupCoordinator waits until the coordinator of a group serves it.
func (r *runner) awaitGroupCoordinator(group string) error {
	addr, err := r.coordinator(groupCoordinator, group)
	if err != nil {
		return err
	}
	deadline := time.Now().Add(20 * time.Second)
	for {
		req := kmsg.NewPtrDescribeGroupsRequest()
		req.Version = 5
		req.Groups = []string{group}
		resp, _, err := r.call("setup", addr, req, 10*time.Second)
		if err != nil {
			return err
		}
		switch code := resp.(*kmsg.DescribeGroupsResponse).Groups[0].ErrorCode; code {
		case 14, 15, 16:
			if time.Now().After(deadline) {
				return fmt.Errorf("coordinator not ready: error %d", code)
			}
			time.Sleep(100 * time.Millisecond)
		default:
			return nil
		}
	}
}

// awaitTxnCoordinator waits until the coordinator of a transactional ID serves it, and can hand out
// a producer ID.
func (r *runner) awaitTxnCoordinator(id string) error {
	addr, err := r.coordinator(txnCoordinator, id)
	if err != nil {
		return err
	}
	deadline := time.Now().Add(20 * time.Second)
	for {
		req := kmsg.NewPtrDescribeTransactionsRequest()
		req.TransactionalIDs = []string{id}
		resp, _, err := r.call("setup", addr, req, 10*time.Second)
		if err != nil {
			return err
		}
		code := int16(-1)
		if ts := resp.(*kmsg.DescribeTransactionsResponse).TransactionStates; len(ts) == 1 {
			code = ts[0].ErrorCode
		}
		if code != 14 && code != 15 && code != 16 {
			break
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("transaction coordinator not ready: error %d", code)
		}
		time.Sleep(100 * time.Millisecond)
	}
	// A new broker returns COORDINATOR_LOAD_IN_PROGRESS until the controller has given it producer
	// IDs.
	for {
		req := kmsg.NewPtrInitProducerIDRequest()
		req.Version = 4
		resp, _, err := r.call("setup", addr, req, 10*time.Second)
		if err != nil {
			return err
		}
		if code := resp.(*kmsg.InitProducerIDResponse).ErrorCode; code == 0 {
			return nil
		} else if time.Now().After(deadline) {
			return fmt.Errorf("no producer ids: error %d", code)
		}
		time.Sleep(50 * time.Millisecond)
	}
}
