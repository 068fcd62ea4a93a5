package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestGoRunInAnOldVendoredModule(t *testing.T) {
	r := newRepository(t, "billing", tree{
		"billing/go.mod": "module example.com/billing\ngo 1.16\nrequire " + kafkaGo + " v1.2.0\n",
		"billing/b.go":   `package b; import _ "` + kafkaGo + `"`,
	})
	require.NoError(t, os.CopyFS(filepath.Join(r.top, submodule, "tools", "setup"), os.DirFS("../..")))
	r.goCommand("mod", "tidy")
	r.goCommand("mod", "vendor")
	before := readTree(t, r.dir)
	t.Setenv("GOFLAGS", os.Getenv("GOFLAGS")+" -mod=vendor")
	const file = "../" + submodule + "/tools/setup/main.go"

	out, err := r.tryGo("run", file, "-force")
	require.Error(t, err)
	require.Contains(t, out, "takes no arguments")
	require.Equal(t, before, readTree(t, r.dir))

	require.Contains(t, r.goCommand("run", file), "go -C kafkatest test -mod=readonly")
	r.goCommand("-C", "kafkatest", "list", "-mod=readonly", "-deps", "-test")
	require.Contains(t, r.testModule(), "kafkago_test.go")
	require.Subset(t, readTree(t, r.dir), before)
}
