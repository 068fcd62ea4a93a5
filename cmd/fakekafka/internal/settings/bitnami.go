package settings

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/kafka/config"
	"github.com/fakekafka/fakekafka/internal/kafka/dockerimage"
	"github.com/fakekafka/fakekafka/internal/kafka/listener"
	"github.com/fakekafka/fakekafka/internal/security/authn"
	"github.com/fakekafka/fakekafka/internal/security/sasl"
)

const (
	bitnamiConfigDir = "/opt/bitnami/kafka/config/"
	bitnamiSource    = "the Bitnami image" // of its defaults
)

// readFileVariables applies the variables NAME_FILE, which name a file with the value of NAME.
func (s Set) readFileVariables(vars map[string]string) (err error) {
	for _, name := range slices.Sorted(maps.Keys(s)) {
		e := s[name]
		base, ok := strings.CutSuffix(name, ".file")
		switch {
		case !ok || name == "tls.truststore.file":
			continue
		case config.Matches(base, "client.users", "client.passwords", "inter.broker.user", "inter.broker.password", "certificate.password"):
			e.indirect = true
		case strings.HasPrefix(e.label, dockerimage.BitnamiPrefix) && isBrokerSetting(base) ||
			config.Matches(base, "zookeeper.connect", "*cluster.id", "opts", "tls.type", "tls.client.auth", "tls.truststore.file"):
			e.indirect = true
			if e.value, err = e.secret(); err != nil && e.files.inferred { // see Image.Lenient
				e.advice = "is ignored: " + err.Error()
				s[name] = e
				continue
			} else if err != nil {
				return err
			}
			e.indirect, vars[strings.TrimSuffix(e.label, "_FILE")] = false, e.value
		default:
			continue
		}
		s[base] = e
		delete(s, name)
	}
	return nil
}

// mergeBitnami adds the settings from variables, and the TLS and SASL settings that the image
// generates where those are missing. With a mounted server.properties, the image does neither.
func (s Set) mergeBitnami(env Set, files *fileSystem) {
	injected := slices.ContainsFunc(slices.Collect(maps.Values(s)), func(e entry) bool { return e.files != nil && e.files.injected })
	for name, e := range env {
		if !injected || name == jaasFile {
			s[name] = e
		} else if isBrokerSetting(name) && s.Get(name) != e.value {
			e.advice, e.asInImage = "is ignored, as in the Bitnami image, because a server.properties is mounted", true
			s[e.label] = e
		}
	}
	add := func(name string, e entry, fallback string) {
		if e.value == "" {
			e = entry{value: fallback, label: name + " of the Bitnami image", source: bitnamiSource, files: files}
		}
		if _, ok := s[name]; !ok && e.value != "" {
			e.implied = true
			s[name] = e
		}
	}
	add(bitnamiJAASFile, entry{}, bitnamiConfigDir+"kafka_jaas.conf")
	if injected {
		return
	}
	trustStore, password := s.take("tls.truststore.file"), s.take("certificate.password")
	const certs = bitnamiConfigDir + "certs/kafka."
	extension := ".jks"
	if strings.EqualFold(s.take("tls.type").value, "PEM") {
		extension = ".pem"
	}
	switch {
	case s.Get("ssl.keystore.key") != "":
	case extension == ".jks":
		add("ssl.keystore.location", entry{}, certs+"keystore.jks")
	default:
		for name, file := range map[string]string{"ssl.keystore.key": "keystore.key", "ssl.keystore.certificate.chain": "keystore.pem"} {
			add(name, entry{value: certs + file, label: "KAFKA_TLS_TYPE=PEM", source: "KAFKA_TLS_TYPE", files: files, isPath: true}, "")
		}
	}
	if s.Get("ssl.truststore.certificates") == "" {
		add("ssl.truststore.location", trustStore, certs+"truststore"+extension)
	}
	for _, name := range []string{"ssl.keystore.password", "ssl.truststore.password", "ssl.key.password"} {
		add(name, password, "")
	}
	add("ssl.client.auth", s.take("tls.client.auth"), "required")
	for _, name := range slices.Collect(maps.Keys(s)) {
		if config.Matches(name, "tls.*.client.auth") {
			e := s.take(name)
			own := strings.TrimSuffix(strings.TrimPrefix(e.label, "KAFKA_TLS_"), "_CLIENT_AUTH")
			add(listenerPrefix(own)+"ssl.client.auth", e, "")
		}
	}
	add("client.users", entry{}, "user")
	add("client.passwords", entry{}, "bitnami")
	if s.Get("inter.broker.password") != "" {
		add("inter.broker.user", entry{}, "user")
		add(interBrokerListener, entry{}, cmp.Or(s.Get("inter.broker.listener.name"), "INTERNAL"))
	}
}

// The names under which a set keeps what bitnamiUsers needs.
const (
	bitnamiJAASFile     = "bitnami.jaas.file"
	interBrokerListener = "bitnami.inter.broker.listener"
)

// bitnamiUsers removes the image's variables for users, and returns those users. withDefault allows
// the user that the image has if no variable names one.
func (s Set) bitnamiUsers(listeners []listener.Listener, withDefault bool, d *description) (users []authn.Account, _ error) {
	pairs := [][2]entry{{s.take("client.users"), s.take("client.passwords")}}
	if pairs[0][0].implied && pairs[0][1].implied && !withDefault {
		pairs = nil
	}
	i, err := listener.Index(listeners, s.Get(interBrokerListener))
	isSCRAM := strings.HasPrefix(s.Get("sasl.mechanism.inter.broker.protocol"), "SCRAM")
	if s.Get(interBrokerListener) != "" && (isSCRAM || err == nil && listeners[i].Protocol.SASL()) {
		pairs = slices.Insert(pairs, 0, [2]entry{s.take("inter.broker.user"), s.take("inter.broker.password")})
	}
	for _, pair := range pairs {
		nameList, nameErr := pair[0].secret()
		passwordList, passwordErr := pair[1].secret()
		if err := cmp.Or(nameErr, passwordErr); err != nil && d.Lenient {
			d.log.Warn("ignored users: " + err.Error())
			continue
		} else if err != nil {
			return nil, err
		}
		names, passwords := []string{nameList}, []string{passwordList}
		if !strings.Contains(pair[1].label, "INTER_BROKER") {
			names, passwords = bitnamiList(nameList), bitnamiList(passwordList)
		} else if mechanisms := s.interBrokerMechanisms(d.Image); mechanisms != nil {
			for _, m := range mechanisms {
				users = append(users, authn.Account{Mechanism: m, User: nameList, Password: passwordList})
			}
			continue
		}
		if len(names) != len(passwords) && d.Lenient { // a password may have a space
			names, passwords = listener.List(nameList), listener.List(passwordList)
		}
		if len(names) != len(passwords) {
			return nil, errors.New("KAFKA_CLIENT_USERS and KAFKA_CLIENT_PASSWORDS must have the same number of entries; commas, semicolons and spaces separate them")
		}
		for i, name := range names {
			users = append(users, authn.Account{User: name, Password: passwords[i]})
		}
	}
	return users, nil
}

// interBrokerMechanisms returns the mechanisms for which the image creates the brokers' own user, or
// nil if the settings do not say.
func (s Set) interBrokerMechanisms(image Image) []string {
	switch m := s.Get("sasl.mechanism.inter.broker.protocol"); {
	case m != sasl.Plain && m != sasl.ScramSHA256 && m != sasl.ScramSHA512:
		return nil
	case m != sasl.Plain && s.UsesZooKeeper(image, ""):
		return []string{sasl.ScramSHA256, sasl.ScramSHA512}
	default:
		return []string{m}
	}
}

func bitnamiList(list string) []string {
	return strings.FieldsFunc(list, func(r rune) bool { return strings.ContainsRune(",; \t\r\n", r) })
}
