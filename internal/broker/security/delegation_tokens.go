package security

import (
	"crypto/rand"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/security/sasl"
)

// This file serves the delegation token APIs (KIP-48, KIP-373).

// tokenIDLength is the length of a Kafka UUID in text form.
const tokenIDLength = 22

// tokenAccess returns the error for a client that may not use the token APIs at all.
func (sm *Manager) tokenAccess(r *transport.Request) wire.Code {
	switch cn := r.Conn(); {
	case cn == nil, r.Principal == transport.Anonymous, cn.SASL != nil && cn.SASL.ByToken():
		return wire.DelegationTokenRequestNotAllowed
	case sm.Realm.Tokens == nil:
		return wire.DelegationTokenAuthDisabled
	}
	return wire.None
}

func (sm *Manager) createToken(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.CreateDelegationTokenRequest)
	resp := protocol.CreateTokenError(req, sm.tokenAccess(r))
	resp.PrincipalName, resp.TokenRequesterPrincipalName = r.User(), r.User()
	if r.Version >= 3 && req.OwnerPrincipalName != nil && *req.OwnerPrincipalName != "" {
		if req.OwnerPrincipalType == nil {
			return protocol.CreateTokenError(req, wire.UnknownServerError), nil // a principal needs a type
		}
		resp.PrincipalType, resp.PrincipalName = *req.OwnerPrincipalType, *req.OwnerPrincipalName
	}
	if resp.ErrorCode != 0 {
		return resp, nil
	}
	t := sasl.Token{ID: rand.Text()[:tokenIDLength], Owner: resp.PrincipalType + ":" + resp.PrincipalName, Requester: r.Principal}
	if t.Owner != t.Requester && r.Access != nil && !r.Access.TokenOwner(t.Owner) {
		resp.ErrorCode = int16(wire.DelegationTokenAuthorizationFailed)
		return resp, nil
	}
	for _, renewer := range req.Renewers {
		if renewer.PrincipalType != "User" {
			resp.ErrorCode = int16(wire.InvalidPrincipalType)
			return resp, nil
		}
		t.Renewers = append(t.Renewers, "User:"+renewer.PrincipalName)
	}
	return eventloop.Call(sm.Loop, func() protocol.Response {
		t = sm.Realm.Tokens.Create(t, req.MaxLifetimeMillis, sm.Clock.NowMillis())
		resp.TokenID, resp.HMAC = t.ID, sm.Realm.Tokens.HMAC(t.ID)
		resp.IssueTimestamp, resp.ExpiryTimestamp, resp.MaxTimestamp = t.Issued, t.Expires, t.Last
		return resp
	})
}

// withTokens runs fn on the control loop if the client may use the token APIs.
func (sm *Manager) withTokens(r *transport.Request, fn func() protocol.Response) (protocol.Response, error) {
	if code := sm.tokenAccess(r); code != wire.None {
		return protocol.ErrorResponse(r.Body, code), nil
	}
	return eventloop.Call(sm.Loop, fn)
}

func (sm *Manager) renewToken(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.RenewDelegationTokenRequest)
	return sm.withTokens(r, func() protocol.Response {
		expires, code := sm.Realm.Tokens.Renew(req.HMAC, r.Principal, req.RenewTimeMillis, sm.Clock.NowMillis())
		return &kmsg.RenewDelegationTokenResponse{Version: r.Version, ErrorCode: int16(code), ExpiryTimestamp: expires}
	})
}

func (sm *Manager) expireToken(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.ExpireDelegationTokenRequest)
	return sm.withTokens(r, func() protocol.Response {
		expires, code := sm.Realm.Tokens.Expire(req.HMAC, r.Principal, req.ExpiryPeriodMillis, sm.Clock.NowMillis())
		return &kmsg.ExpireDelegationTokenResponse{Version: r.Version, ErrorCode: int16(code), ExpiryTimestamp: expires}
	})
}

func (sm *Manager) describeTokens(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.DescribeDelegationTokenRequest)
	owners := map[string]bool{}
	for _, o := range req.Owners {
		owners[o.PrincipalType+":"+o.PrincipalName] = true
	}
	wanted := func(principal string) bool { return req.Owners == nil || owners[principal] }
	return sm.withTokens(r, func() protocol.Response {
		resp := req.ResponseKind().(*kmsg.DescribeDelegationTokenResponse)
		for _, t := range sm.Realm.Tokens.Export() {
			if slices.ContainsFunc(t.Principals(), wanted) {
				resp.TokenDetails = append(resp.TokenDetails, sm.tokenDetail(t))
			}
		}
		return resp
	})
}

func (sm *Manager) tokenDetail(t sasl.Token) kmsg.DescribeDelegationTokenResponseTokenDetail {
	d := kmsg.DescribeDelegationTokenResponseTokenDetail{
		TokenID: t.ID, HMAC: sm.Realm.Tokens.HMAC(t.ID),
		IssueTimestamp: t.Issued, ExpiryTimestamp: t.Expires, MaxTimestamp: t.Last,
	}
	d.PrincipalType, d.PrincipalName, _ = strings.Cut(t.Owner, ":")
	d.TokenRequesterPrincipalType, d.TokenRequesterPrincipalName, _ = strings.Cut(t.Requester, ":")
	for _, principal := range t.Renewers {
		kind, name, _ := strings.Cut(principal, ":")
		d.Renewers = append(d.Renewers, kmsg.DescribeDelegationTokenResponseTokenDetailRenewer{PrincipalType: kind, PrincipalName: name})
	}
	return d
}

// scheduleTokenRemoval removes expired tokens periodically, if tokens are enabled.
func (sm *Manager) scheduleTokenRemoval() {
	if sm.Realm.Tokens == nil {
		return
	}
	interval := sm.servers.Meta.Interval("delegation.token.expiry.check.interval.ms")
	sm.Tasks.Schedule("removal of expired delegation tokens", interval(), interval, func(now time.Time) {
		sm.Realm.Tokens.Remove(func(t sasl.Token) bool { return t.Expires < now.UnixMilli() })
	})
}
