package persist

import (
	"errors"

	"github.com/fakekafka/fakekafka/internal/broker/datadir"
	"github.com/fakekafka/fakekafka/internal/security/certs"
)

// restoreCA makes the cluster use the stored CA, or stores the cluster's. A CA from the command's
// TLS directory takes precedence, because clients read their files there.
func (m *Manager) restoreCA() error {
	store := m.Security.Realm.Certs
	if store == nil {
		return nil // a stored CA stays for a start that uses TLS again
	}
	all, err := datadir.Read(m.dir, datadir.Authorities)
	if err != nil {
		return err
	}
	current, err := store.ExportCA()
	if err != nil {
		return err
	}
	switch stored, ok := all[""]; {
	case !ok:
	case store.CAFile() != "":
		if stored.PEM != string(current) {
			m.Log.Warn("the data directory holds another CA, which is not used; to use it, remove the file", "file", store.CAFile())
		}
		return nil
	default:
		err := store.ImportCA([]byte(stored.PEM))
		if err == nil {
			return nil
		} else if !errors.Is(err, certs.ErrExpired) {
			return datadir.Invalid(datadir.Authorities, "", err)
		}
		m.Log.Warn("replacing the stored CA; clients must load the new one", "reason", err)
	}
	datadir.Put(m.dir, datadir.Authorities, "", datadir.Authority{PEM: string(current)})
	return nil
}
