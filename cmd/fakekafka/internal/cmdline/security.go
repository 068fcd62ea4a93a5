package cmdline

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"flag"
	"fmt"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core/clusterspec"
	"github.com/fakekafka/fakekafka/internal/kafka/listener"
	"github.com/fakekafka/fakekafka/internal/text/shell"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// securityFlags are the flags for TLS, SASL and ACLs. Their errors never repeat a secret.
type securityFlags struct {
	cert, key, clientCA             string
	users, tokens, acls, superUsers List
}

func (f *Flags) registerSecurity(fs *flag.FlagSet) {
	s := &f.security
	fs.Var(&s.acls, "acl", "enforce ACLs and create this `ACL`, such as 'allow alice read,write topic orders'; repeatable")
	fs.Var(&s.superUsers, "super-user", "enforce ACLs and allow this `principal` everything; repeatable")
	fs.Var((*List)(&f.server.RequiredACLs), "required-acls", "like -super-user, and on exit print the ACLs that this `principal` needed; repeatable")
	fs.BoolVar(&f.spec.TLS.On, "tls", false, "serve TLS with a generated CA and certificate")
	fs.BoolVar(&f.spec.TLS.Mutual, "mtls", false, "serve TLS and require client certificates")
	fs.StringVar(&s.cert, "tls-cert", "", "serve TLS with the certificate chain in this PEM `file`")
	fs.StringVar(&s.key, "tls-key", "", "PEM `file` with the key of -tls-cert (default: the same file)")
	fs.StringVar(&s.clientCA, "tls-client-ca", "", "like -mtls, and also trust the CAs in this PEM `file`")
	fs.StringVar(&f.spec.TLS.Dir, "tls-dir", "", "serve TLS, and keep the CA and the PEM files for clients in this `directory` (default: a temporary one)")
	fs.StringVar(&f.server.TLSClient, "tls-client", "client", "common name or distinguished `name` of the generated client certificate")
	fs.Var(&s.users, "user", "require SASL and add a user for PLAIN and SCRAM, `NAME:PASSWORD`; with the prefix SCRAM-SHA-256= or SCRAM-SHA-512=, for only that mechanism; repeatable")
	fs.BoolVar(&f.spec.OAuth, "oauth", false, "require SASL and accept any unsigned JWT with OAUTHBEARER")
	fs.Var(&s.tokens, "oauth-token", "require SASL and accept only the given tokens with OAUTHBEARER, `USER:TOKEN`; repeatable")
}

func (f *Flags) addACLs(spec *clusterspec.Spec) error {
	for _, text := range f.security.acls {
		acls, err := fakekafka.ParseACL(text)
		if err != nil {
			return fmt.Errorf("-acl %q: %w", text, err)
		}
		spec.Extra = append(spec.Extra, fakekafka.ACLs(acls...))
	}
	for _, principal := range slices.Concat(f.security.superUsers, f.server.RequiredACLs) {
		spec.Extra = append(spec.Extra, fakekafka.SuperUsers(principal))
	}
	return nil
}

func (f *securityFlags) addTLS(t *clusterspec.TLS) error {
	t.Mutual = t.Mutual || f.clientCA != ""
	t.On = t.On || t.Mutual || f.cert+t.Dir != ""
	if f.cert == "" && f.key != "" {
		return errors.New("-tls-key needs -tls-cert")
	}
	if f.cert != "" {
		chain, err := readPEM(f.cert)
		if err != nil {
			return fmt.Errorf("-tls-cert: %w", err)
		}
		key, err := readPEM(cmp.Or(f.key, f.cert))
		if err != nil {
			return fmt.Errorf("-tls-key: %w", err)
		}
		cert, err := tls.X509KeyPair(chain, key)
		if err != nil {
			return fmt.Errorf("-tls-cert and -tls-key: %w; give a certificate and its unencrypted key", err)
		}
		t.Certificate = &cert
	}
	if f.clientCA != "" {
		cas, err := readPEM(f.clientCA)
		if err != nil {
			return fmt.Errorf("-tls-client-ca: %w", err)
		}
		if t.ClientCAs = x509.NewCertPool(); !t.ClientCAs.AppendCertsFromPEM(cas) {
			return fmt.Errorf("-tls-client-ca: %s contains no certificate", f.clientCA)
		}
	}
	return nil
}

// KcatArgs returns the kcat arguments that a listener needs, with placeholders for credentials.
func (f *Flags) KcatArgs(sh shell.Shell, l fakekafka.ListenerInfo, settings map[string]string, files fakekafka.TLSFiles) string {
	if l.Protocol == fakekafka.Plaintext {
		return ""
	}
	prefix := "listener.name." + strings.ToLower(l.Name) + "."
	auth := settings[prefix+"ssl.client.auth"]
	if l.Protocol == fakekafka.SSL {
		auth = cmp.Or(auth, settings["ssl.client.auth"])
	}
	own := "" // the only mechanism of the first user
	if len(f.security.users) > 0 {
		own = parseUser(f.security.users[0]).Mechanism
	}
	mechanisms := textfmt.SplitTrimmed(cmp.Or(own, settings[prefix+"sasl.enabled.mechanisms"], settings["sasl.enabled.mechanisms"], "PLAIN"), ",")
	args := " -X security.protocol=" + string(l.Protocol)
	if listener.Protocol(l.Protocol).TLS() {
		args += " -X " + sh.Setting("ssl.ca.location", files.CA)
		if f.spec.TLS.Mutual || f.security.clientCA != "" || auth == "required" {
			args += " -X " + sh.Setting("ssl.certificate.location", files.Cert) + " -X " + sh.Setting("ssl.key.location", files.Key)
		}
	}
	switch {
	case l.Protocol == fakekafka.SSL:
		return args
	case f.spec.OAuth && len(f.security.users) == 0 || mechanisms[0] == "OAUTHBEARER":
		return args + " -X sasl.mechanism=OAUTHBEARER -X enable.sasl.oauthbearer.unsecure.jwt=true -X sasl.oauthbearer.config=principal=NAME"
	}
	return args + " -X sasl.mechanism=" + mechanisms[0] + " -X sasl.username=NAME -X sasl.password=PASSWORD"
}
