package main

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// Before Go 1.17, go.mod omits the modules that only a dependency imports.
func TestOmittedRequirementsCount(t *testing.T) {
	for name, goLine := range map[string]string{"go 1.16": "go 1.16\n", "no go line": ""} {
		t.Run(name, func(t *testing.T) {
			goMod := tree{"go.mod": "module example.com/billing\n" + goLine + "require example.com/wrapper v1.0.0\n"}
			r := newRepository(t, ".", tree{"go.mod": goMod["go.mod"], "b.go": `package b; import _ "example.com/wrapper"`})
			r.goCommand("mod", "tidy", "-go=1.16")
			goMod.write(t, r.dir)
			out := r.setUp()
			require.Contains(t, out, "a first test for sarama")
			require.Contains(t, out, "\texample.com/lib v1.0.0 => v1.1.0\n\t"+sarama+" v1.0.0 => v1.1.0\n")
			require.NotContains(t, out, "cannot check")
		})
	}
}

func TestUnknownRequirementsAreReported(t *testing.T) {
	r := newRepository(t, ".", tree{"go.mod": "module example.com/billing\ngo 1.16\nrequire example.com/wrapper v1.0.0\n"})
	require.Contains(t, r.setUp(), "cannot check") // go.sum is missing
	r.requireLoads()
}

func TestVersionsAreKeptOrReported(t *testing.T) {
	const requires = "require (\nexample.com/driver v1.0.0\nexample.com/lib v1.0.0\n" + sarama + " v1.0.0\n)\n"
	for _, name := range []string{"billing", "main"} {
		t.Run("package "+name, func(t *testing.T) {
			r := newRepository(t, ".", tree{"go.mod": billing + requires, "b.go": "package " + name})
			require.Contains(t, r.setUp(), "It uses newer versions than your go.mod, which is unchanged:\n"+
				"\texample.com/lib v1.0.0 => v1.1.0\n\t"+sarama+" v1.0.0 => v1.1.0\nIt has")
			r.requireLoads()
			r.addTest(`_ "example.com/driver"`)
			require.Equal(t, "v1.0.0", r.version("example.com/driver"))
			require.NotContains(t, r.goCommand("-C", "kafkatest", "list", "-deps", "-test"), "example.com/billing\n")
		})
	}
}

func TestUnusedOlderVersionIsNotReported(t *testing.T) {
	r := newRepository(t, ".", tree{"go.mod": billing + "require example.com/lib v1.2.0\n"})
	require.NotContains(t, r.setUp(), "example.com/lib")
}

func TestSmallestPackageIsImported(t *testing.T) {
	dir := t.TempDir()
	files := tree{
		"go.mod": billing, "main.go": `package main; import _ "example.com/billing/generated"`,
		"a b/p.go": "package p", "_a/p.go": "package p", ".a/p.go": "package p", "vendor/p.go": "package p",
		"testdata/p.go": "package p", "node_modules/p.go": "package p", "kafkatest/p.go": "package p",
		"nested/go.mod": "module nested", "nested/p.go": "package p", "onlytests/p_test.go": "package p",
		"ignored/p.go": "//go:build ignore\n\npackage p", "broken/p.go": "packag",
		"tested/p.go": "package p", "tested/p_test.go": `package p_test; import _ "example.com/lib"`,
	}
	files.write(t, dir)
	require.Equal(t, ".", smallestPackage(dir))
	tree{"z/price/p.go": `package p; import _ "net/http"`}.write(t, dir)
	require.Equal(t, "z/price", smallestPackage(dir))
}
