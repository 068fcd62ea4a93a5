package designrules

import (
	"bytes"
	"go/ast"
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

// protocolPackages implement Kafka's rules for groups.
var protocolPackages = []string{"classic", "consumer", "migration", "offsets", "roster", "share", "streams"}

var clientName = regexp.MustCompile(`(?i)clientprofile|librdkafka|franz|kgo|kafka-?go|sarama|kafkajs|aiokafka|kafka-python|java (client|consumer)`)

// Only package shortcut may know clients or read Config.Prompt. A protocol reads a switch only in its
// shortcuts.go, so that the other files hold nothing but Kafka's rules.
func TestProtocolsKnowNoClientsOrShortcuts(t *testing.T) {
	root := filepath.Join("..", "..")
	s := read(t, root)
	switches := switchNames(s)
	if len(switches) == 0 {
		t.Fatal("found no fields of shortcut.Switches")
	}
	for _, name := range protocolPackages {
		files := s.files["groups/internal/"+name]
		if len(files) == 0 {
			t.Fatalf("package %s has no files", name)
		}
		for _, f := range files {
			file := s.fset.Position(f.Pos()).Filename
			src, err := os.ReadFile(filepath.Join(root, file))
			if err != nil {
				t.Fatal(err)
			}
			src = bytes.ReplaceAll(src, []byte("franz-go/pkg/kmsg"), nil) // the codec, not the client
			if client := clientName.Find(src); client != nil {
				t.Errorf("%s names the client %q", file, client)
			}
			ast.Inspect(f, func(n ast.Node) bool {
				switch sel, _ := n.(*ast.SelectorExpr); {
				case sel == nil:
				case sel.Sel.Name == "Prompt", sel.Sel.Name == "Software":
					t.Errorf("%s reads %s, which belongs to package shortcut", s.fset.Position(n.Pos()), sel.Sel.Name)
				case switches[sel.Sel.Name] && filepath.Base(file) != "shortcuts.go":
					t.Errorf("%s reads the switch %s outside shortcuts.go", s.fset.Position(n.Pos()), sel.Sel.Name)
				}
				return true
			})
		}
	}
}

func switchNames(s sources) map[string]bool {
	names := map[string]bool{}
	for _, f := range s.files["groups/internal/shortcut"] {
		ast.Inspect(f, func(n ast.Node) bool {
			if spec, ok := n.(*ast.TypeSpec); ok && spec.Name.Name == "Switches" {
				for _, field := range spec.Type.(*ast.StructType).Fields.List {
					names[field.Names[0].Name] = true
				}
			}
			return true
		})
	}
	return names
}
