package settings

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/kafka/config"
	"github.com/fakekafka/fakekafka/internal/kafka/listener"
	"github.com/fakekafka/fakekafka/internal/security/certs"
	"github.com/fakekafka/fakekafka/internal/security/keystore"
)

// store is the settings that describe one key store or trust store.
type store struct {
	name                  string // of the setting in main
	main, chain           entry
	password, keyPassword entry
}

// takeStores reads the stores of the TLS listeners and removes their settings.
func (s Set) takeStores(listeners []listener.Listener, d *description) (map[string]certs.Identity, error) {
	all, given, log := map[string]certs.Identity{}, d.flags.TLS, d.log
	keys, pools := map[store]*tls.Certificate{}, map[store]*x509.CertPool{} // listeners often share them
	for _, l := range listeners {
		var id certs.Identity
		var err error
		if st := s.findStore(l, "ssl.keystore.", "key"); st.main.value != "" && given.Certificate == nil {
			if _, done := keys[st]; !done {
				if keys[st], err = st.readKey(log); err != nil && d.Lenient {
					keys[st] = nil
					log.Warn(st.explain(err) + "; a generated certificate is served instead")
				} else if err != nil {
					return nil, fmt.Errorf("%s; to serve a generated certificate instead, add -config %s=", st.explain(err), st.name)
				}
			}
			id.Certificate = keys[st]
		}
		if st := s.findStore(l, "ssl.truststore.", "certificates"); st.main.value != "" && given.ClientCAs == nil && (given.Mutual || s.asksForCertificate(l)) {
			if _, done := pools[st]; !done {
				if pools[st], err = st.readTrusted(); err != nil && d.Lenient {
					pools[st] = nil
					log.Warn(st.explain(err) + "; only generated client certificates are accepted")
				} else if err != nil {
					return nil, fmt.Errorf("%s; to accept only generated client certificates instead, add -config %s=", st.explain(err), st.name)
				}
			}
			id.ClientCAs = pools[st]
		}
		if id != (certs.Identity{}) {
			all[l.Name] = id
		}
	}
	if s["ssl.client.auth"].implied && !slices.ContainsFunc(listeners, func(l listener.Listener) bool {
		return !l.Protocol.SASL() && s.find(l, "ssl.client.auth") == s["ssl.client.auth"]
	}) {
		delete(s, "ssl.client.auth")
	}
	maps.DeleteFunc(s, func(name string, _ entry) bool {
		return len(listeners) > 0 && isBrokerSetting(name) && config.Matches(name, "*ssl.keystore.*", "*ssl.truststore.*", "*ssl.key.password")
	})
	return all, nil
}

// asksForCertificate follows Kafka, which applies only a listener's own setting to SASL_SSL.
func (s Set) asksForCertificate(l listener.Listener) bool {
	e := s.find(l, "ssl.client.auth")
	if l.Protocol.SASL() {
		e = s[listenerPrefix(l.Name)+"ssl.client.auth"]
	}
	return strings.HasPrefix(strings.TrimSpace(e.value), "requ")
}

// findStore returns a listener's store, which is a file or the PEM text of the setting inline. An
// empty value means that there is none.
func (s Set) findStore(l listener.Listener, kind, inline string) store {
	st := store{password: s.find(l, kind+"password")}
	if inline == "key" {
		st.keyPassword = s.find(l, "ssl.key.password")
	}
	for _, prefix := range []string{listenerPrefix(l.Name) + kind, kind} {
		file, hasFile := s[prefix+"location"]
		text, hasText := s[prefix+inline]
		switch {
		case strings.TrimSpace(file.value) != "":
			file.value, file.isPath = strings.TrimSpace(file.value), true
			st.name, st.main = prefix+"location", file
		case text.value != "":
			st.name, st.main = prefix+inline, text
			if inline == "key" {
				st.chain = s.find(l, kind+"certificate.chain")
			}
		}
		if hasFile || hasText {
			break
		}
	}
	return st
}

func (st store) read() (data []byte, password string, err error) {
	for _, e := range []entry{st.main, st.chain} {
		part := []byte(e.value)
		if e.isPath {
			if part, err = e.readFile(); err != nil {
				return nil, "", err
			}
		}
		data = append(data, part...)
	}
	password, err = st.password.secret()
	return data, password, err
}

func (st store) readKey(log *slog.Logger) (*tls.Certificate, error) {
	data, password, err := st.read()
	keyPassword, keyErr := st.keyPassword.secret()
	if err := cmp.Or(err, keyErr); err != nil {
		return nil, err
	}
	cert, err := keystore.Key(data, password, keyPassword)
	if err == nil && time.Now().After(cert.Leaf.NotAfter) {
		log.Warn(fmt.Sprintf("%s: its certificate expired on %s, so clients will reject it; to serve a generated certificate, add -config %s=",
			st.describe(), cert.Leaf.NotAfter.Format(time.DateOnly), st.name))
	}
	return cert, err
}

func (st store) readTrusted() (*x509.CertPool, error) {
	data, password, err := st.read()
	if err != nil {
		return nil, err
	}
	trusted, err := keystore.Trusted(data, password)
	pool := x509.NewCertPool()
	for _, cert := range trusted {
		pool.AddCert(cert)
	}
	return pool, err
}

// describe names the store's setting and its path.
func (st store) describe() string {
	if st.main.isPath && !strings.Contains(st.main.value, "-----BEGIN") {
		return fmt.Sprintf("%s (%s)", st.main.label, st.main.value)
	}
	return st.main.label
}

// explain adds the settings that an error concerns.
func (st store) explain(err error) string {
	check := ""
	if errors.Is(err, keystore.ErrStorePassword) {
		check = "; check " + cmp.Or(st.password.label, st.name[:strings.LastIndex(st.name, ".")]+".password")
	} else if errors.Is(err, keystore.ErrKeyPassword) {
		check = "; check " + cmp.Or(st.keyPassword.label, "ssl.key.password")
	}
	return fmt.Sprintf("%s: %v%s", st.describe(), err, check)
}
