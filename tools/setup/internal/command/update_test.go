package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSecondRunUpdatesOnlyReplaceLines(t *testing.T) {
	r := newRepository(t, ".", tree{
		"go.mod": billing + "replace example.com/moved => ./old\nreplace example.com/gone => ./gone\n",
		"b.go":   "package b",
	})
	r.setUp()
	want := r.testModule()
	require.Contains(t, r.setUp(), "are up to date")
	require.Equal(t, want, r.testModule())

	const own = "\n// a => b\nreplace example.com/own => ./own // for the tests\n"
	want["go.mod"] += own
	want["versions.go"] = "package kafkatest // edited"
	want["go.work"] = "go 1.27.0\nuse . // edited\n"
	for _, name := range []string{"go.mod", "versions.go", "go.work"} {
		tree{"kafkatest/" + name: want[name]}.write(t, r.dir)
	}
	delete(want, "franzgo_test.go")
	require.NoError(t, os.Remove(filepath.Join(r.dir, "kafkatest/franzgo_test.go")))
	tree{
		"go.work": "go 1.21\nuse .\n",
		"go.mod":  billing + "require " + sarama + " v1.2.0\nreplace example.com/moved => ./new\nreplace example.com/added => ./added\n",
	}.write(t, r.dir)

	require.Equal(t, `Updated the replace lines in kafkatest/go.mod:
	- replace example.com/moved => ../old // copied by setup
	+ replace example.com/moved => ../new // copied by setup
	- replace example.com/gone => ../gone // copied by setup
	+ replace example.com/added => ../added // copied by setup
Next, run:

	go -C kafkatest mod tidy
	go -C kafkatest test
`+lastLines, r.setUp())
	want["go.mod"] = strings.NewReplacer("../old", "../new", "replace example.com/gone => ../gone // copied by setup\n", "").
		Replace(want["go.mod"]) + "\nreplace example.com/added => ../added // copied by setup\n"
	require.Equal(t, want, r.testModule())
}
