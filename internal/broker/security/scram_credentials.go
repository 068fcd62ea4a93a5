package security

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/security/sasl"
)

// This file serves DescribeUserScramCredentials and AlterUserScramCredentials (KIP-554).

func (sm *Manager) describeUserScramCredentials(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.DescribeUserSCRAMCredentialsRequest)
	return eventloop.Call(sm.Loop, func() protocol.Response {
		resp := req.ResponseKind().(*kmsg.DescribeUserSCRAMCredentialsResponse)
		resp.ErrorMessage = kmsg.StringPtr("")
		var users []string
		times := map[string]int{}
		for _, u := range req.Users {
			if times[u.Name]++; times[u.Name] == 1 {
				users = append(users, u.Name)
			}
		}
		if len(req.Users) == 0 {
			users = sm.scram.SCRAMUsers()
		}
		for _, user := range users {
			resp.Results = append(resp.Results, sm.scram.describe(user, times[user] > 1))
		}
		return resp
	})
}

func (s scramCredentials) describe(user string, duplicate bool) kmsg.DescribeUserSCRAMCredentialsResponseResult {
	out := kmsg.NewDescribeUserSCRAMCredentialsResponseResult()
	out.User, out.ErrorMessage = user, kmsg.StringPtr("")
	switch {
	case duplicate:
		out.ErrorCode = int16(wire.DuplicateResource)
		out.ErrorMessage = kmsg.StringPtr("Cannot describe SCRAM credentials for the same user twice in a single request: " + user)
	case s.Iterations(user, sasl.SHA256) == 0 && s.Iterations(user, sasl.SHA512) == 0:
		out.ErrorCode = int16(wire.ResourceNotFound)
		out.ErrorMessage = kmsg.StringPtr("Attempt to describe a user credential that does not exist: " + user)
	default:
		for _, mechanism := range []sasl.Hash{sasl.SHA256, sasl.SHA512} {
			c := kmsg.NewDescribeUserSCRAMCredentialsResponseResultCredentialInfo()
			if c.Mechanism, c.Iterations = int8(mechanism), s.Iterations(user, mechanism); c.Iterations > 0 {
				out.CredentialInfos = append(out.CredentialInfos, c)
			}
		}
	}
	return out
}

func (sm *Manager) alterUserScramCredentials(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.AlterUserSCRAMCredentialsRequest)
	return eventloop.Call(sm.Loop, func() protocol.Response {
		results := sm.scram.check(req)
		for _, d := range req.Deletions {
			if results[d.Name] == nil {
				sm.scram.Delete(d.Name, sasl.Hash(d.Mechanism))
			}
		}
		for _, u := range req.Upsertions {
			if results[u.Name] == nil {
				sm.scram.Put(sasl.NewCredential(u.Name, sasl.Hash(u.Mechanism), u.Iterations, u.Salt, u.SaltedPassword))
			}
		}
		resp := req.ResponseKind().(*kmsg.AlterUserSCRAMCredentialsResponse)
		for _, user := range protocol.AlteredUsers(req) {
			resp.Results = append(resp.Results, protocol.ScramResult(user, results[user]))
		}
		return resp
	})
}

// check returns the first error in each user's changes. More than one change for a user is also an
// error.
func (s scramCredentials) check(req *kmsg.AlterUserSCRAMCredentialsRequest) map[string]*protocol.APIError {
	results := map[string]*protocol.APIError{}
	seen := map[string]bool{}
	note := func(user string, check func() *protocol.APIError) {
		switch {
		case results[user] != nil:
		case seen[user]:
			results[user] = protocol.Reject(wire.DuplicateResource, "A user credential cannot be altered twice in the same request")
		default:
			results[user] = check()
		}
		seen[user] = true
	}
	for _, d := range req.Deletions {
		note(d.Name, func() *protocol.APIError {
			err := checkScramUser(d.Name, d.Mechanism)
			if err == nil && s.Iterations(d.Name, sasl.Hash(d.Mechanism)) == 0 {
				err = protocol.Reject(wire.ResourceNotFound, "Attempt to delete a user credential that does not exist")
			}
			return err
		})
	}
	for _, u := range req.Upsertions {
		note(u.Name, func() *protocol.APIError {
			err := checkScramUser(u.Name, u.Mechanism)
			if err == nil {
				err = checkScramIterations(u.Iterations)
			}
			return err
		})
	}
	for _, u := range req.Upsertions {
		if results[u.Name] == nil && len(u.SaltedPassword) == 0 {
			// Java cannot derive keys from an empty password, so Kafka's controller fails.
			results[u.Name] = &protocol.APIError{Code: wire.UnknownServerError}
		}
	}
	return results
}
