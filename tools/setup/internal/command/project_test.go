package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestModuleBehindASymbolicLink(t *testing.T) {
	r := newRepository(t, "link", tree{"a/b/go.mod": billing})
	if err := os.Symlink(filepath.Join(r.top, "a", "b"), r.dir); err != nil {
		t.Skip("cannot create a symbolic link:", err)
	}
	_, err := r.try()
	require.NoError(t, err)
	r.requireLoads()
}

func TestWorkspace(t *testing.T) {
	r := newRepository(t, "billing", tree{
		"go.work":        "go 1.21\nuse ./billing\nuse ./shared\nreplace example.com/fork => ./fork\n",
		"billing/go.mod": billing + "require example.com/fork v1.0.0\nreplace example.com/fork v1.0.0 => ./overridden\n",
		"billing/b.go":   `package b; import (_ "example.com/fork"; _ "example.com/shared")`,
		"shared/go.mod":  "module example.com/shared\ngo 1.21\nrequire example.com/own v1.0.0\nreplace example.com/own => ./own\n",
		"shared/p.go":    `package p; import _ "example.com/own"`,
		"fork/go.mod":    "module example.com/fork", "fork/p.go": "package p",
		"shared/own/go.mod": "module example.com/own", "shared/own/p.go": "package p",
	})
	r.setUp()
	require.Equal(t, "go 1.27.0\n\nuse .\n", r.testModule()["go.work"])
	r.addTest(`_ "example.com/billing"`)
	r.requireLoads()
}

func TestWorkspaceThatIsAddedLater(t *testing.T) {
	r := newRepository(t, ".", tree{"go.mod": billing})
	r.setUp()
	tree{"go.work": "go 1.27.0\nuse .\nuse ./kafkatest\n"}.write(t, r.top)
	r.setUp()
	require.NotContains(t, r.testModule(), "go.work", "the workspace has the test module")

	tree{"go.work": "go 1.21\nuse .\n"}.write(t, r.top)
	r.setUp()
	r.requireLoads()
}

func TestWorkspaceInTheEnvironment(t *testing.T) {
	r := newRepository(t, ".", tree{"go.mod": billing, "other.work": "go 1.21\nuse .\n"})
	t.Setenv("GOWORK", filepath.Join(r.top, "other.work"))
	require.Contains(t, r.setUp(), "Unset GOWORK")
	t.Setenv("GOWORK", "")
	r.requireLoads()
}
