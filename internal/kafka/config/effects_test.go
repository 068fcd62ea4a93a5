package config

import (
	"cmp"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// source holds what the non-test files of some packages mention.
type source struct {
	// literals holds, by directory, the strings that are not merely a key that is being assigned.
	literals map[string]map[string]bool
	fields   map[string]bool // the names after a dot
}

func parseSource(t *testing.T, roots ...string) source {
	s := source{map[string]map[string]bool{}, map[string]bool{}}
	for _, root := range roots {
		require.NoError(t, filepath.WalkDir(root, func(path string, _ fs.DirEntry, err error) error {
			if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") || strings.Contains(path, "brokertest") {
				return err
			}
			file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
			if err == nil {
				s.add(filepath.Dir(path), file)
			}
			return err
		}))
	}
	return s
}

func (s source) add(dir string, file *ast.File) {
	if s.literals[dir] == nil {
		s.literals[dir] = map[string]bool{}
	}
	written := map[ast.Node]bool{}
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.AssignStmt:
			for _, target := range n.Lhs {
				if index, ok := target.(*ast.IndexExpr); ok {
					written[index.Index] = true
				}
			}
		case *ast.KeyValueExpr:
			if key, ok := n.Key.(*ast.BasicLit); ok && !strings.HasSuffix(key.Value, `."`) { // not a prefix
				written[key] = true
			}
		case *ast.SelectorExpr:
			s.fields[n.Sel.Name] = true
		case *ast.BasicLit:
			if text, err := strconv.Unquote(n.Value); err == nil && !written[n] {
				s.literals[dir][text] = true
			}
		}
		return !written[n]
	})
}

// reads reports whether one package has the name, whole or as a prefix and the rest.
func (s source) reads(name string) bool {
	for _, literals := range s.literals {
		for i := range name {
			if (i == 0 || literals[name[:i]]) && literals[name[i:]] {
				return true
			}
		}
	}
	return false
}

// A config that is accepted without a warning must be read by the broker's code. This finds a config
// that nothing reads. Whether its value is then used correctly is left to each feature's tests.
func TestConfigsWithoutWarningAreRead(t *testing.T) {
	broker := parseSource(t, "../../broker", "../../security/authn", "../listener", "../../../groups")
	for _, name := range slices.Concat(implementedConfigs, listenerConfigs, securityConfigs) {
		require.NotNil(t, brokerDef(name), name)
		if !broker.reads(name) {
			t.Errorf("nothing reads the broker config %s; implement it, or remove it from its list", name)
		}
	}
	for name := range authorizerDefs {
		require.True(t, broker.reads(name), name)
	}
	// Share and streams groups read their configs through package roster, which adds the protocol.
	in := func(pkg string) map[string]bool {
		return broker.literals[filepath.Join("../../../groups/internal", pkg)]
	}
	for _, d := range groupDefs().sorted {
		protocol, rest, _ := strings.Cut(d.name, ".")
		if !broker.reads(d.name) && (protocol == "consumer" || !in("roster")[rest] && !in(protocol)[rest]) {
			t.Errorf("nothing reads the group config %s", d.name)
		}
		for _, s := range d.brokers {
			if !broker.reads(s.name) {
				t.Errorf("nothing reads the broker config %s", s.name)
			}
		}
	}
}

// A topic config is reported exactly if it changes no field of Topic that the broker uses. A broker
// config that topics inherit must change the same fields.
func TestTopicConfigsAreUsedOrReported(t *testing.T) {
	used := parseSource(t, "../../broker").fields
	none := oneBroker(t, nil).Broker(1)
	changesUsedField := func(changed *Topic) bool {
		before, after := reflect.ValueOf(*newTopic(nil, none)), reflect.ValueOf(*changed)
		for i := range before.NumField() {
			if name := before.Type().Field(i).Name; name != "Own" && used[name] && !before.Field(i).Equal(after.Field(i)) {
				return true
			}
		}
		return false
	}
	others := map[string]string{"cleanup.policy": "compact", "compression.type": "gzip", "message.timestamp.type": "LogAppendTime"}
	for _, d := range topicDefs().sorted {
		val := cmp.Or(others[d.name], map[Type]string{Boolean: "true", Double: "0.25"}[d.typ], "7")
		topic := newTopic(map[string]string{d.name: val}, none)
		effect := changesUsedField(topic)
		require.Equal(t, effect, len(topic.Ignored()) == 0, d.name)
		for _, s := range d.brokers {
			require.Equal(t, effect, HasEffect(s.name), s.name)
			require.Equal(t, effect, changesUsedField(newTopic(nil, none.with(map[string]string{s.name: val}))), s.name)
		}
	}
}
