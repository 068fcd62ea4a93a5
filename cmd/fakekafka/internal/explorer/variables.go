package explorer

import (
	"net"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// variable is a value that a child finds in its environment, and a worker also in its arguments.
type variable struct{ placeholder, env, value string }

type variables []variable

// placeholder also matches ${NAME}, which belongs to a shell and has an empty submatch.
var placeholder = regexp.MustCompile(`\$\{|\{(` + textfmt.Placeholders + `)\}`)

// perRun matches the use of a value that differs between simultaneous runs.
var perRun = regexp.MustCompile(`(^|[^$])\{(run|dir)\}|FAKEKAFKA_RUN`)

// ProxyVariable returns the environment variable that has the address of a proxy.
func ProxyVariable(name string) string {
	return "FAKEKAFKA_PROXY_" + strings.ToUpper(strings.ReplaceAll(name, "-", "_"))
}

// variables returns the values for a worker's incarnation, or for a shell command if process is nil.
func (r *run) variables(process core.Process, brokers []string, proxies []Proxy) variables {
	vars := variables{
		{"brokers", "KAFKA_BOOTSTRAP_SERVERS", strings.Join(brokers, ",")},
		{"run", "FAKEKAFKA_RUN", strconv.Itoa(r.number)},
		{"dir", "FAKEKAFKA_RUN_DIR", r.dir},
	}
	if r.tlsDir != "" {
		vars = append(vars, variable{"tls-dir", core.TLSDirVariable, r.tlsDir})
	}
	if registry := core.Of(r.k).Registry(); registry != nil {
		vars = append(vars, variable{"schema-registry", schemas.URLVariable, registry.URL(process)})
	}
	for _, p := range proxies {
		_, port, _ := net.SplitHostPort(p.Addr)
		vars = append(vars,
			variable{"proxy:" + p.Name, ProxyVariable(p.Name), p.Addr},
			variable{"proxy:" + p.Name + ":port", ProxyVariable(p.Name) + "_PORT", port})
	}
	return vars
}

// environ returns the environment of a child.
func (vars variables) environ() []string {
	// A crash would discard the output in Python's buffer. The user's own value comes later and wins.
	env := append([]string{"PYTHONUNBUFFERED=1"}, slices.DeleteFunc(os.Environ(), core.DescribesBroker)...)
	for _, v := range vars {
		env = append(env, v.env+"="+v.value)
	}
	return env
}

// expand replaces the placeholders in a command and leaves all other text as it is.
func (vars variables) expand(args []string) (expanded []string) {
	for _, arg := range args {
		expanded = append(expanded, placeholder.ReplaceAllStringFunc(arg, func(text string) string {
			for _, v := range vars {
				if text == "{"+v.placeholder+"}" {
					return v.value
				}
			}
			return text
		}))
	}
	return expanded
}
