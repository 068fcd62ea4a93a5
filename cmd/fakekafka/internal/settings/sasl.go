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
		given := cmp.Or(s.take("client.users"), s.take("client.passwords"))
		if given.value != "" && !given.implied && (given.files == nil || given.files.hostPath == nil) {
			d.log.Warn(given.label + " is ignored, because the settings have no SASL listener; use -user")
		}
		d.spec.Users = nil // they are for a listener that is not served
		return nil
	}
	source := s[jaasFile]
	if mounted := s[bitnamiJAASFile]; mounted.value != "" && (source.value == "" || source.source != "") {
		if name, err := mounted.files.locate(mounted.value); err == nil && exists(name) {
			source = mounted
		}
	}
	var logins []authn.Account // of the brokers themselves
	var file jaas.File
	var havePlain, needUsers bool
	for _, l := range listeners {
		for _, mechanism := range s.mechanisms(l) {
			name := listenerPrefix(l.Name) + strings.ToLower(mechanism) + ".sasl.jaas.config"
			var options map[string]string
			if e, ok := s[name]; ok {
				m, _ := jaas.ParseConfig(e.value) // the broker reports errors
				options = m.Options
			} else if source.value != "" {
				if file == nil {
					delete(s, jaasFile)
					var err error
					if file, err = readJAAS(source, d); err != nil {
						return err
					}
				}
				m := findModule(file, l, mechanism)
				for _, a := range d.flags.Users {
					if a.Mechanism == "" {
						delete(m.Options, "user_"+a.User)
					}
				}
				if options = m.Options; mechanism == sasl.Plain && definesUser(options) || mechanism == sasl.OAuthBearer && len(options) > 0 {
					s[name] = entry{value: m.Config(), label: source.label, source: source.label}
				}
			}
			// Kafka keeps SCRAM users in its metadata. The one that the brokers log in with must be there.
			if strings.HasPrefix(mechanism, "SCRAM") && options["username"] != "" && options["password"] != "" {
				logins = append(logins, authn.Account{Mechanism: mechanism, User: options["username"], Password: options["password"]})
			}
			havePlain = havePlain || mechanism == sasl.Plain && definesUser(options)
			needUsers = needUsers || mechanism != sasl.OAuthBearer
		}
	}
	common, _ := jaas.ParseConfig(s.Get("sasl.jaas.config"))
	havePlain = havePlain || definesUser(common.Options)
	isDefault := s["client.users"].implied && s["client.passwords"].implied
	// With -env, the flag -user takes the place of the default user.
	withDefault := needUsers && !havePlain && !(isDefault && d.flags.UsesSASL() && s["client.users"].files.hostPath == nil)
	if isDefault && withDefault {
		d.log.Info("KAFKA_CLIENT_USERS is not set, so the Bitnami image's default user can log in", "user", "user")
	}
	users, err := s.bitnamiUsers(listeners, withDefault, d)
	users = append(users, d.spec.Users...)
	created := slices.Concat(users, d.flags.Users)
	logins = slices.DeleteFunc(logins, func(login authn.Account) bool { // what creates the user decides its mechanisms
		return slices.ContainsFunc(created, func(a authn.Account) bool { return a.User == login.User })
	})
	d.spec.Users = append(logins, users...)
	if err == nil && needUsers && !havePlain && !d.spec.UsesSASL() && !d.flags.UsesSASL() {
		d.log.Warn("listener " + listeners[0].Name + " uses SASL, but the settings define no user; add one with -user NAME:PASSWORD")
	}
	return err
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
