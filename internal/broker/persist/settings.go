package persist

import (
	"cmp"
	"fmt"
	"maps"
	"strconv"

	"github.com/fakekafka/fakekafka/internal/broker/datadir"
	"github.com/fakekafka/fakekafka/internal/broker/quota"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/security/sasl"
)

// saveSettings stores the changes to everything that belongs to no topic. It runs on the loop.
func (m *Manager) saveSettings() error {
	m.stageConfigs()
	m.stageQuotas()
	m.stageCredentials()
	m.stageTokens()
	return m.dir.Flush()
}

func (m *Manager) restoreSettings() error {
	return cmp.Or(m.restoreConfigs(), m.restoreQuotas(), m.restoreCredentials(), m.restoreTokens(), m.restoreACLs(), m.restoreCA())
}

func (m *Manager) stageConfigs() {
	datadir.Replace(m.dir, datadir.Configs, m.Meta.Configs.Export())
	if levels := concurrent.Load(&m.Meta.Features); levels != nil {
		datadir.Replace(m.dir, datadir.Features, *levels)
	}
}

func (m *Manager) restoreConfigs() error {
	configs, err1 := datadir.Read(m.dir, datadir.Configs)
	levels, err2 := datadir.Read(m.dir, datadir.Features)
	m.Meta.Configs.Restore(configs)
	if len(levels) > 0 {
		m.Meta.SetFeatures(levels)
	}
	m.Meta.RefreshConfigs()
	return cmp.Or(err1, err2)
}

func (m *Manager) stageQuotas() {
	all := map[string]datadir.Quota{}
	for key, e := range m.Quotas.Export() {
		all[key] = datadir.Quota{Entity: e.Entity, Values: map[string]string{}}
		for name, value := range e.Values {
			all[key].Values[name] = strconv.FormatFloat(value, 'g', -1, 64)
		}
	}
	datadir.Replace(m.dir, datadir.Quotas, all)
}

func (m *Manager) restoreQuotas() error {
	all, err := datadir.Read(m.dir, datadir.Quotas)
	var entries []quota.Entry
	for key, q := range all {
		e := quota.Entry{Entity: q.Entity, Values: map[string]float64{}}
		for name, text := range q.Values {
			if e.Values[name], err = strconv.ParseFloat(text, 64); err != nil {
				return datadir.Invalid(datadir.Quotas, key, err)
			}
		}
		entries = append(entries, e)
	}
	m.Quotas.Restore(entries)
	return err
}

func (m *Manager) stageCredentials() {
	all := map[string]datadir.Credential{}
	for _, c := range m.Security.Realm.Users.Export() {
		all[fmt.Sprintf("%d/%s", c.Hash, c.User)] = datadir.Credential{
			User: c.User, Mechanism: int8(c.Hash), Iterations: c.Iterations,
			Salt: c.Salt, StoredKey: c.StoredKey, ServerKey: c.ServerKey,
		}
	}
	datadir.Replace(m.dir, datadir.Credentials, all)
	m.stageDeletedCredentials()
}

// stageDeletedCredentials stores which credentials must not be derived from a password again. A
// password gives a user a credential for each mechanism, so only a client can have deleted one.
func (m *Manager) stageDeletedCredentials() {
	users := &m.Security.Realm.Users
	for user := range users.Passwords("") {
		for _, h := range []sasl.Hash{sasl.SHA256, sasl.SHA512} {
			m.deletedCredentials[fmt.Sprintf("%d/%s", h, user)] = datadir.CredentialID{User: user, Mechanism: int8(h)}
		}
	}
	maps.DeleteFunc(m.deletedCredentials, func(_ string, c datadir.CredentialID) bool {
		return users.Iterations(c.User, sasl.Hash(c.Mechanism)) > 0
	})
	datadir.Replace(m.dir, datadir.DeletedCredentials, m.deletedCredentials)
}

func (m *Manager) restoreCredentials() (err error) {
	if m.deletedCredentials, err = datadir.Read(m.dir, datadir.DeletedCredentials); err != nil {
		return err
	}
	users := &m.Security.Realm.Users
	for _, c := range m.deletedCredentials {
		if h := sasl.Hash(c.Mechanism); users.Iterations(c.User, h) > 0 {
			users.Delete(c.User, h)
			m.Log.Warn("a SCRAM credential of this user stays deleted; create it again to restore it", "user", c.User)
		}
	}
	all, err := datadir.Read(m.dir, datadir.Credentials)
	for _, c := range all {
		users.Put(sasl.Credential{
			User: c.User, Hash: sasl.Hash(c.Mechanism), Iterations: c.Iterations,
			Salt: c.Salt, StoredKey: c.StoredKey, ServerKey: c.ServerKey,
		})
	}
	return err
}

func (m *Manager) stageTokens() {
	if m.Security.Realm.Tokens == nil {
		return // stored tokens stay for a start that enables them again
	}
	all := map[string]datadir.Token{}
	for _, t := range m.Security.Realm.Tokens.Export() {
		all[t.ID] = datadir.Token{
			Owner: t.Owner, Requester: t.Requester, Renewers: t.Renewers,
			Issued: t.Issued, Expires: t.Expires, Max: t.Last,
		}
	}
	datadir.Replace(m.dir, datadir.Tokens, all)
}

func (m *Manager) restoreTokens() error {
	if m.Security.Realm.Tokens == nil {
		return nil
	}
	all, err := datadir.Read(m.dir, datadir.Tokens)
	for id, t := range all {
		m.Security.Realm.Tokens.Put(sasl.Token{
			ID: id, Owner: t.Owner, Requester: t.Requester, Renewers: t.Renewers,
			Issued: t.Issued, Expires: t.Expires, Last: t.Max,
		})
	}
	return err
}
