// Package sasl implements the broker's side of SASL: the mechanisms PLAIN, SCRAM and OAUTHBEARER,
// the state machine of a connection, and the stores of credentials and delegation tokens. It opens
// no socket and reads no clock. No error or diagnosis contains a secret.
package sasl

import (
	"cmp"
	"crypto/hmac"
	"crypto/pbkdf2"
	"crypto/rand"
	"crypto/sha256"
	"crypto/sha512"
	"hash"
	"slices"
	"sync"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// Hash identifies a SCRAM mechanism by Kafka's number.
type Hash int8

// The SCRAM mechanisms.
const (
	SHA256 Hash = 1
	SHA512 Hash = 2
)

// Valid reports whether h is a known mechanism.
func (h Hash) Valid() bool { return h == SHA256 || h == SHA512 }

func (h Hash) generator() func() hash.Hash {
	if h == SHA256 {
		return sha256.New
	}
	return sha512.New
}

// Kafka's bounds on SCRAM iterations.
const (
	MinIterations = 4096
	MaxIterations = 16384
)

// Credential is what a broker stores for one user and SCRAM mechanism (RFC 5802).
type Credential struct {
	User                       string
	Hash                       Hash
	Iterations                 int32
	Salt, StoredKey, ServerKey []byte
}

// NewCredential derives a credential from a salted password, which is what admin clients send.
func NewCredential(user string, h Hash, iterations int32, salt, salted []byte) Credential {
	return Credential{user, h, iterations, slices.Clone(salt), h.sum(h.mac(salted, "Client Key")), h.mac(salted, "Server Key")}
}

func (c Credential) matches(password string) bool {
	salted, err := c.Hash.salted(password, c.Salt, c.Iterations)
	return err == nil && hmac.Equal(NewCredential(c.User, c.Hash, c.Iterations, c.Salt, salted).StoredKey, c.StoredKey)
}

func (h Hash) salted(password string, salt []byte, iterations int32) ([]byte, error) {
	return pbkdf2.Key(h.generator(), password, salt, int(iterations), h.generator()().Size())
}

func (h Hash) sum(data []byte) []byte {
	d := h.generator()()
	d.Write(data)
	return d.Sum(nil)
}

func (h Hash) mac(key []byte, text string) []byte {
	m := hmac.New(h.generator(), key)
	m.Write([]byte(text))
	return m.Sum(nil)
}

// lazyCredential defers key derivation, which takes milliseconds, to the first login.
type lazyCredential func() (Credential, error)

// fromPassword does not apply SASLprep, because Kafka does not.
func fromPassword(user string, h Hash, password string) lazyCredential {
	return sync.OnceValues(func() (Credential, error) {
		salt := []byte(rand.Text())
		salted, err := h.salted(password, salt, MinIterations)
		return NewCredential(user, h, MinIterations, salt, salted), err
	})
}

type credentialKey struct {
	user string
	hash Hash
}

type credentialEntry struct {
	get        lazyCredential
	iterations int32
	stored     bool // set by Put
}

// Users holds PLAIN passwords and SCRAM credentials. As in Kafka, the two are independent. The
// zero value is empty and safe for concurrent use.
type Users struct {
	mu        sync.RWMutex
	passwords map[string]map[string]string // by user, then by listener; "" is every listener
	scram     map[credentialKey]credentialEntry
}

func (u *Users) lock() {
	u.mu.Lock()
	if u.scram == nil {
		u.passwords, u.scram = map[string]map[string]string{}, map[credentialKey]credentialEntry{}
	}
}

// SetPassword replaces all credentials of a user, for PLAIN and both SCRAM mechanisms.
func (u *Users) SetPassword(user, password string) {
	u.lock()
	defer u.mu.Unlock()
	u.passwords[user] = map[string]string{"": password}
	for _, h := range []Hash{SHA256, SHA512} {
		u.scram[credentialKey{user, h}] = credentialEntry{get: fromPassword(user, h, password), iterations: MinIterations}
	}
}

// SetMechanism sets a user's password for PLAIN or for one SCRAM mechanism.
func (u *Users) SetMechanism(mechanism, user, password string) {
	if mechanism == Plain {
		u.SetPlain("", user, password)
		return
	}
	h := SHA256
	if mechanism == ScramSHA512 {
		h = SHA512
	}
	u.lock()
	defer u.mu.Unlock()
	u.scram[credentialKey{user, h}] = credentialEntry{get: fromPassword(user, h, password), iterations: MinIterations}
}

// SetPlain sets a user's PLAIN password on one listener.
func (u *Users) SetPlain(listener, user, password string) {
	u.lock()
	defer u.mu.Unlock()
	if u.passwords[user] == nil {
		u.passwords[user] = map[string]string{}
	}
	u.passwords[user][listener] = password
}

// Remove deletes all credentials of a user and reports whether there were any.
func (u *Users) Remove(user string) bool {
	u.lock()
	defer u.mu.Unlock()
	before := len(u.passwords) + len(u.scram)
	delete(u.passwords, user)
	delete(u.scram, credentialKey{user, SHA256})
	delete(u.scram, credentialKey{user, SHA512})
	return len(u.passwords)+len(u.scram) < before
}

// Put stores SCRAM credentials, from the admin API or from Export.
func (u *Users) Put(credentials ...Credential) {
	u.lock()
	defer u.mu.Unlock()
	for _, c := range credentials {
		u.scram[credentialKey{c.User, c.Hash}] = credentialEntry{func() (Credential, error) { return c, nil }, c.Iterations, true}
	}
}

// Delete removes one SCRAM credential.
func (u *Users) Delete(user string, h Hash) {
	u.lock()
	defer u.mu.Unlock()
	delete(u.scram, credentialKey{user, h})
}

// Export returns the credentials that were stored with Put, sorted. Passwords are configuration
// and are not exported.
func (u *Users) Export() []Credential {
	u.mu.RLock()
	defer u.mu.RUnlock()
	var all []Credential
	for _, e := range u.scram {
		if e.stored {
			c, _ := e.get() // only derivation fails
			all = append(all, c)
		}
	}
	sorted.Func(all, func(a, b Credential) int { return cmp.Or(cmp.Compare(a.User, b.User), cmp.Compare(a.Hash, b.Hash)) })
	return all
}

// SCRAMUsers returns the users that have a SCRAM credential, sorted.
func (u *Users) SCRAMUsers() []string {
	u.mu.RLock()
	defer u.mu.RUnlock()
	names := map[string]bool{}
	for k := range u.scram {
		names[k.user] = true
	}
	return sorted.Keys(names)
}

// CheckSCRAM reports whether a user has a SCRAM credential, and whether one was derived from the
// password.
func (u *Users) CheckSCRAM(user, password string) (exists, matches bool) {
	for _, h := range []Hash{SHA256, SHA512} {
		if e := u.entry(user, h); e.get != nil {
			exists = true
			if c, err := e.get(); err == nil && c.matches(password) {
				return true, true
			}
		}
	}
	return exists, false
}

// Iterations returns the iteration count of a SCRAM credential, or 0 if there is none.
func (u *Users) Iterations(user string, h Hash) int32 { return u.entry(user, h).iterations }

func (u *Users) entry(user string, h Hash) credentialEntry {
	u.mu.RLock()
	defer u.mu.RUnlock()
	return u.scram[credentialKey{user, h}]
}

// Passwords returns the PLAIN passwords that are valid on a listener, by user.
func (u *Users) Passwords(listener string) map[string]string {
	u.mu.RLock()
	defer u.mu.RUnlock()
	all := map[string]string{}
	for user, byListener := range u.passwords {
		if password := cmp.Or(byListener[listener], byListener[""]); password != "" {
			all[user] = password
		}
	}
	return all
}

// password returns a user's PLAIN password, or "".
func (u *Users) password(listener, user string) string {
	u.mu.RLock()
	defer u.mu.RUnlock()
	return cmp.Or(u.passwords[user][listener], u.passwords[user][""])
}
