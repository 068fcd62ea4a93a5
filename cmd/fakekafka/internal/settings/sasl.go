package settings

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/kafka/listener"
	"github.com/fakekafka/fakekafka/internal/security/authn"
	"github.com/fakekafka/fakekafka/internal/security/jaas"
	"github.com/fakekafka/fakekafka/internal/security/sasl"
)

// jaasFile is the Java property that names the JAAS file. A set holds it like a setting.
const jaasFile = "java.security.auth.login.config"

// loginModules maps each mechanism to the end of the class name of its module.
var loginModules = map[string]string{
	sasl.Plain: ".PlainLoginModule", sasl.OAuthBearer: ".OAuthBearerLoginModule",
	sasl.ScramSHA256: ".ScramLoginModule", sasl.ScramSHA512: ".ScramLoginModule",
}

// takeUsers adds the users that all SASL listeners share. The PLAIN users of a JAAS file become
// settings, because they belong to one listener.
func (s Set) takeUsers(listeners []listener.Listener, d *description) error {
	if len(listeners) == 0 {
		s.ignoreUsers(d)
		return nil
	}
	logins, err := s.takeLoginModules(listeners, d)
	if err != nil {
		return err
	}
	lacksUsers := logins.needsUsers && !logins.definesPlainUser
	users, err := s.bitnamiUsers(listeners, lacksUsers && s.allowDefaultUser(d), d)
	users = append(users, d.spec.Users...)
	// If a setting or a flag also creates a broker's user, that decides the user's mechanisms.
	brokerUsers := withoutUsers(logins.brokerUsers, slices.Concat(users, d.flags.Users))
	d.spec.Users = append(brokerUsers, users...)
	if err == nil && lacksUsers && !d.spec.UsesSASL() && !d.flags.UsesSASL() {
		d.log.Warn("listener " + listeners[0].Name + " uses SASL, but the settings define no user; add one with -user NAME:PASSWORD")
	}
	return err
}

// ignoreUsers drops the users when no SASL listener is served. It warns about those in the settings.
func (s Set) ignoreUsers(d *description) {
	given := cmp.Or(s.take("client.users"), s.take("client.passwords"))
	if given.value != "" && !given.implied && (given.files == nil || given.files.hostPath == nil) {
		d.log.Warn(given.label + " is ignored, because the settings have no SASL listener; use -user")
	}
	d.spec.Users = nil
}

// allowDefaultUser reports whether the Bitnami image's default user may log in, and logs it if so.
// It is for listeners that have no other user.
func (s Set) allowDefaultUser(d *description) bool {
	users, passwords := s["client.users"], s["client.passwords"]
	if !users.implied || !passwords.implied {
		return false // the settings replace the default
	}
	if d.flags.UsesSASL() && users.files.hostPath == nil {
		return false // with -env, the flag -user replaces the default
	}
	d.log.Info("KAFKA_CLIENT_USERS is not set, so the Bitnami image's default user can log in", "user", "user")
	return true
}

// withoutUsers removes the accounts whose user name is also in others.
func withoutUsers(accounts, others []authn.Account) []authn.Account {
	return slices.DeleteFunc(accounts, func(a authn.Account) bool {
		return slices.ContainsFunc(others, func(other authn.Account) bool { return other.User == a.User })
	})
}

// loginSummary describes the login modules of all SASL listeners.
type loginSummary struct {
	brokerUsers      []authn.Account // the SCRAM users that the brokers themselves log in as
	definesPlainUser bool
	needsUsers       bool // a mechanism other than OAUTHBEARER is enabled
}

// add includes the options of one mechanism's module.
func (l *loginSummary) add(mechanism string, options map[string]string) {
	// Kafka keeps SCRAM users in its metadata. The one that the brokers log in with must be there.
	user, password := options["username"], options["password"]
	if strings.HasPrefix(mechanism, "SCRAM") && user != "" && password != "" {
		l.brokerUsers = append(l.brokerUsers, authn.Account{Mechanism: mechanism, User: user, Password: password})
	}
	if mechanism == sasl.Plain && definesUser(options) {
		l.definesPlainUser = true
	}
	if mechanism != sasl.OAuthBearer {
		l.needsUsers = true
	}
}

// takeLoginModules reads the module of each mechanism of each listener.
func (s Set) takeLoginModules(listeners []listener.Listener, d *description) (loginSummary, error) {
	var summary loginSummary
	file := &lazyJAASFile{source: s.jaasSource()}
	for _, l := range listeners {
		for _, mechanism := range s.mechanisms(l) {
			options, err := s.takeLoginModule(l, mechanism, file, d)
			if err != nil {
				return loginSummary{}, err
			}
			summary.add(mechanism, options)
		}
	}
	if common, _ := jaas.ParseConfig(s.Get("sasl.jaas.config")); definesUser(common.Options) {
		summary.definesPlainUser = true
	}
	return summary, nil
}

// lazyJAASFile is a JAAS file that is read only if a mechanism has no sasl.jaas.config.
type lazyJAASFile struct {
	source   entry     // its value is "" if there is no file
	sections jaas.File // nil until the file is read
}

// jaasSource returns the setting that names the JAAS file. A file that is mounted in the Bitnami
// image takes precedence, except over a flag.
func (s Set) jaasSource() entry {
	named, mounted := s[jaasFile], s[bitnamiJAASFile]
	namedByFlag := named.value != "" && named.source == ""
	if mounted.value == "" || namedByFlag {
		return named
	}
	if path, err := mounted.files.locate(mounted.value); err == nil && exists(path) {
		return mounted
	}
	return named
}

// takeLoginModule returns the options of a listener's mechanism, from its sasl.jaas.config or else
// from the JAAS file. A module of the file that the broker needs becomes that setting.
func (s Set) takeLoginModule(l listener.Listener, mechanism string, file *lazyJAASFile, d *description) (map[string]string, error) {
	name := listenerPrefix(l.Name) + strings.ToLower(mechanism) + ".sasl.jaas.config"
	if e, ok := s[name]; ok {
		m, _ := jaas.ParseConfig(e.value) // the broker reports errors
		return m.Options, nil
	}
	if file.source.value == "" {
		return nil, nil
	}
	if file.sections == nil {
		delete(s, jaasFile)
		sections, err := readJAAS(file.source, d)
		if err != nil {
			return nil, err
		}
		file.sections = sections
	}
	m := findModule(file.sections, l, mechanism)
	for _, a := range d.flags.Users {
		if a.Mechanism == "" { // the flag's password applies to PLAIN too, and replaces the file's
			delete(m.Options, "user_"+a.User)
		}
	}
	hasPlainUsers := mechanism == sasl.Plain && definesUser(m.Options)
	hasOAuthOptions := mechanism == sasl.OAuthBearer && len(m.Options) > 0
	if hasPlainUsers || hasOAuthOptions {
		s[name] = entry{value: m.Config(), label: file.source.label, source: file.source.label}
	}
	return m.Options, nil
}

func exists(name string) bool {
	_, err := os.Stat(name)
	return err == nil
}

// mechanisms returns those that a listener enables and that have a login module.
func (s Set) mechanisms(l listener.Listener) []string {
	enabled := listener.List(cmp.Or(s.find(l, "sasl.enabled.mechanisms").value, "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512"))
	return slices.DeleteFunc(enabled, func(m string) bool { return loginModules[m] == "" })
}

// readJAAS reads a JAAS file. If flags define users, a file that cannot be opened is only a warning.
func readJAAS(source entry, d *description) (jaas.File, error) {
	what := fmt.Sprintf("the JAAS file of %s (%s)", source.label, source.value)
	if source.implied {
		what = source.value
	}
	text, err := source.readText()
	if err != nil && (d.flags.UsesSASL() || d.Lenient) {
		d.log.Warn(fmt.Sprintf("ignored %s: %v", what, err))
		return jaas.File{}, nil
	} else if err != nil {
		return nil, fmt.Errorf("%s: %w; to start without it, use -user NAME:PASSWORD", what, err)
	}
	file, err := jaas.ParseFile(text)
	if err != nil && d.Lenient {
		d.log.Warn(fmt.Sprintf("ignored %s: %v", what, err))
		return jaas.File{}, nil
	} else if err != nil {
		return nil, fmt.Errorf("%s: %w", what, err)
	}
	return file, nil
}

// findModule merges the modules for a mechanism in a listener's section. The first value of an option
// wins, as in Kafka.
func findModule(file jaas.File, l listener.Listener, mechanism string) jaas.Module {
	section, ok := file[strings.ToLower(l.Name)+".KafkaServer"]
	if !ok {
		section = file["KafkaServer"]
	}
	merged := jaas.Module{Options: map[string]string{}}
	for _, m := range slices.Backward(section) {
		if strings.HasSuffix(m.Class, loginModules[mechanism]) {
			merged.Class = m.Class
			maps.Copy(merged.Options, m.Options)
		}
	}
	return merged
}

func definesUser(options map[string]string) bool {
	for name := range options {
		if strings.HasPrefix(name, "user_") {
			return true
		}
	}
	return false
}
