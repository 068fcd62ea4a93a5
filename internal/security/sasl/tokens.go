package sasl

import (
	"cmp"
	"encoding/base64"
	"slices"
	"sync"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// Token is a delegation token (KIP-48) without its secret. Principals have the form "User:alice",
// and times are Unix milliseconds.
type Token struct {
	ID                    string
	Owner, Requester      string
	Renewers              []string
	Issued, Expires, Last int64 // Last is the latest expiry that a renewal can set
}

// Principals returns the owner, the requester and the renewers.
func (t Token) Principals() []string { return append([]string{t.Owner, t.Requester}, t.Renewers...) }

type tokenEntry struct {
	Token
	credentials map[Hash]lazyCredential
}

// Tokens holds delegation tokens. It is safe for concurrent use.
type Tokens struct {
	secret                 []byte
	maxLifetime, renewalMs int64

	mu     sync.Mutex
	byHMAC map[string]*tokenEntry
}

// NewTokens returns an empty store. The arguments are the settings delegation.token.secret.key,
// delegation.token.max.lifetime.ms and delegation.token.expiry.time.ms.
func NewTokens(secret string, maxLifetimeMs, renewalMs int64) *Tokens {
	return &Tokens{secret: []byte(secret), maxLifetime: maxLifetimeMs, renewalMs: renewalMs, byHMAC: map[string]*tokenEntry{}}
}

// HMAC returns the secret of a token. Its base64 form is the SCRAM password.
func (s *Tokens) HMAC(id string) []byte { return SHA512.mac(s.secret, id) }

// after adds a period that is not negative to a time, without overflow.
func after(now, period int64) int64 { return now + min(period, 1<<63-1-max(now, 0)) }

// capped returns the requested period, or limit if the request is larger or not positive.
func capped(requested, limit int64) int64 {
	if requested <= 0 {
		return limit
	}
	return min(requested, limit)
}

// Create sets the times of t, stores it and returns it.
func (s *Tokens) Create(t Token, lifetimeMs, now int64) Token {
	t.Issued, t.Last = now, after(now, capped(lifetimeMs, s.maxLifetime))
	t.Expires = min(t.Last, after(now, s.renewalMs))
	s.Put(t)
	return t
}

// Put stores tokens unchanged, such as those from Export.
func (s *Tokens) Put(tokens ...Token) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, t := range tokens {
		mac := s.HMAC(t.ID)
		password := base64.StdEncoding.EncodeToString(mac)
		s.byHMAC[string(mac)] = &tokenEntry{t, map[Hash]lazyCredential{
			SHA256: fromPassword(t.ID, SHA256, password),
			SHA512: fromPassword(t.ID, SHA512, password),
		}}
	}
}

// Renew extends a token and returns its new expiry.
func (s *Tokens) Renew(mac []byte, principal string, periodMs, now int64) (int64, wire.Code) {
	return s.Expire(mac, principal, capped(periodMs, s.renewalMs), now)
}

// Expire makes a token expire after periodMs and returns that time. A negative period removes it.
func (s *Tokens) Expire(mac []byte, principal string, periodMs, now int64) (int64, wire.Code) {
	s.mu.Lock()
	defer s.mu.Unlock()
	t := s.byHMAC[string(mac)]
	switch {
	case t == nil:
		return 0, wire.DelegationTokenNotFound
	case principal != t.Owner && !slices.Contains(t.Renewers, principal):
		return 0, wire.DelegationTokenOwnerMismatch
	case periodMs < 0:
		delete(s.byHMAC, string(mac))
		return now, wire.None
	case t.Expires < now:
		return 0, wire.DelegationTokenExpired
	}
	t.Expires = min(t.Last, after(now, periodMs))
	return t.Expires, wire.None
}

// Remove deletes the tokens that match and reports whether there were any.
func (s *Tokens) Remove(match func(Token) bool) (removed bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for mac, t := range s.byHMAC {
		if match(t.Token) {
			delete(s.byHMAC, mac)
			removed = true
		}
	}
	return removed
}

// Export returns all tokens, oldest first.
func (s *Tokens) Export() []Token {
	s.mu.Lock()
	defer s.mu.Unlock()
	var all []Token
	for _, t := range s.byHMAC {
		all = append(all, t.Token)
	}
	sorted.Func(all, func(a, b Token) int { return cmp.Or(cmp.Compare(a.Issued, b.Issued), cmp.Compare(a.ID, b.ID)) })
	return all
}

// find returns a token by its ID. A nil store has none.
func (s *Tokens) find(id string) (tokenEntry, bool) {
	if s == nil {
		return tokenEntry{}, false
	}
	mac := s.HMAC(id)
	s.mu.Lock()
	defer s.mu.Unlock()
	if t := s.byHMAC[string(mac)]; t != nil {
		return *t, true
	}
	return tokenEntry{}, false
}
