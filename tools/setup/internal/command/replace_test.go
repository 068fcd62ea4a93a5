package main

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestReplaceLinesAreCopied(t *testing.T) {
	absolute := t.TempDir()
	tree{"go.mod": "module example.com/abs", "p.go": "package p"}.write(t, absolute)
	r := newRepository(t, "my services/billing", tree{
		"my services/billing/go.mod": billing + fmt.Sprintf(`
require (
	example.com/abs v1.0.0
	example.com/driver v1.0.0
	example.com/shared v1.0.0
)
replace example.com/abs => %q
replace example.com/driver v1.0.0 => example.com/driver v1.2.0
replace example.com/shared => "../../shared code"
replace example.com/unused => ./größe
replace %s v0.0.0 => ./elsewhere
exclude example.com/lib v1.3.0
`, absolute, rootModule),
		"my services/billing/b.go": `package b; import (_ "example.com/abs"; _ "example.com/driver"; _ "example.com/shared")`,
		"shared code/go.mod":       "module example.com/shared",
		"shared code/p.go":         "package p",
	})
	r.setUp()
	r.addTest(`_ "example.com/billing"`)
	r.requireLoads()
	goMod := r.testModule()["go.mod"]
	require.Contains(t, goMod, rootModule+" => ../../../third_party/fakekafka\n")
	require.Contains(t, goMod, `example.com/shared => "../../../shared code"`)
	require.Contains(t, goMod, "example.com/driver v1.0.0 => example.com/driver v1.2.0")
	require.Contains(t, goMod, "example.com/abs => "+quote(absolute))
	require.Contains(t, goMod, "exclude example.com/lib v1.3.0")
	require.NotContains(t, goMod, "elsewhere")
}

func TestEditKeepsBlocksCommentsAndLineEnds(t *testing.T) {
	wanted := []replacement{
		{Old: version{Path: "a"}, New: version{Path: "../new"}},
		{Old: version{Path: "b"}, New: version{Path: "../b"}, copied: true},
		{Old: version{Path: "c"}, New: version{Path: "../c"}},
	}
	got, _ := editReplaceLines("module m\r\nreplace (\r\n\t\"a\" => ../old // why\r\n\ta v1.0.0 => ../own\r\n\tb => ../b // why\r\n)", wanted)
	require.Equal(t, "module m\r\nreplace (\r\n\ta => ../new // why\r\n\ta v1.0.0 => ../own\r\n"+
		"\tb => ../b // why // copied by setup\r\n)\r\n\r\nreplace c => ../c\r\n", got)
	again, changes := editReplaceLines(got, wanted)
	require.Equal(t, got, again)
	require.Empty(t, changes)
}
