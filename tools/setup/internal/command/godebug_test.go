package main

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// defaultGODEBUG returns the settings with which the test module's tests start.
func (r repository) defaultGODEBUG() string {
	return r.goCommand("-C", "kafkatest", "list", "-test", "-f", "{{.DefaultGODEBUG}}")
}

func TestGodebugLinesAreCopied(t *testing.T) {
	const lines = "godebug panicnil=1 // why\r\n// godebug tlssha1=1\ngodebug (\n\t// a=b\n\trandseednop=0\n)\n"
	for _, c := range []struct {
		name, want string
		files      tree
	}{
		{"go.mod", "panicnil=1,randseednop=0", tree{"go.mod": billing + lines}},
		{"go.work overrides go.mod", "tlssha1=1", tree{"go.mod": billing + lines, "go.work": "go 1.23\nuse .\ngodebug tlssha1=1\n"}},
		{"workspace of other modules", "panicnil=1,randseednop=0", tree{"go.mod": billing + lines, "go.work": "go 1.23\ngodebug tlssha1=1\n"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := newRepository(t, ".", c.files)
			r.setUp()
			r.requireLoads()
			require.Equal(t, c.want, r.defaultGODEBUG())
			require.NotContains(t, r.setUp(), "godebug")
		})
	}
}

func TestGodebugSettingsThatFakekafkaNeedsAreKept(t *testing.T) {
	for _, c := range []struct {
		name, kept, copied string
		files              tree
	}{
		{"Go 1.21", "httpmuxgo121=0", "httplaxcontentlength=1", tree{"go.mod": billing + "godebug default=go1.21\n"}},
		{"Go 1.22", "", "winsymlink=0", tree{"go.mod": billing + "godebug default=go1.22\n"}},
		{"same value", "", "httplaxcontentlength=1", tree{"go.mod": billing + "godebug default=go1.21\ngodebug httpmuxgo121=0\n"}},
		{"go.mod", "httpmuxgo121=0", "panicnil=1", tree{"go.mod": billing + "godebug httpmuxgo121=1\ngodebug panicnil=1\n"}},
		{"old timers", "", "panicnil=1", tree{"go.mod": billing + "godebug asynctimerchan=1\ngodebug panicnil=1\n"}},
		{"go.work", "httpmuxgo121=0", "", tree{"go.mod": billing, "go.work": "go 1.23\nuse .\ngodebug httpmuxgo121=1\n"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := newRepository(t, ".", c.files)
			out := r.setUp()
			r.requireLoads()
			settings := r.defaultGODEBUG()
			require.NotContains(t, settings, "asynctimerchan=1")
			require.NotContains(t, settings, "httpmuxgo121=1")
			require.Contains(t, settings, c.copied)
			if c.kept == "" {
				require.NotContains(t, out, "fakekafka needs")
			} else {
				require.Contains(t, out, "fakekafka needs them:\n\tgodebug "+c.kept+"\n")
			}
			require.NotContains(t, r.setUp(), "godebug")
		})
	}
}

func TestOtherGodebugDefaultsAreReported(t *testing.T) {
	for lines, differs := range map[string]bool{"go 1.25.3": true, "go 1.27": false, "go 1.24\ngodebug default=go1.23": false} {
		t.Run(lines, func(t *testing.T) {
			r := newRepository(t, ".", tree{"go.mod": "module example.com/billing\n" + lines + "\n"})
			require.Equal(t, differs, strings.Contains(r.setUp(), "GODEBUG defaults"))
		})
	}
}

// Go 1.23 has the setting tlskyber, and later releases reject it.
func TestRemovedGodebugSettingIsOmitted(t *testing.T) {
	r := newRepository(t, ".", tree{"go.mod": billing + "godebug tlskyber=0\ngodebug panicnil=1\n"})
	require.Contains(t, r.setUp(), "so it omits them:\n\tgodebug tlskyber=0\n")
	require.Equal(t, "panicnil=1", r.defaultGODEBUG())
	require.NotContains(t, r.setUp(), "godebug")
}

func TestSecondRunReportsNewGodebugLines(t *testing.T) {
	r := newRepository(t, ".", tree{"go.mod": billing + "godebug panicnil=1\n"})
	r.setUp()
	want := r.testModule()
	tree{"go.mod": billing + "godebug panicnil=1\ngodebug randseednop=0\n"}.write(t, r.dir)
	require.Contains(t, r.setUp(), "kafkatest/go.mod lacks these lines, which a new test module would have:\n\tgodebug randseednop=0\nThe replace")
	require.Equal(t, want, r.testModule())
}
