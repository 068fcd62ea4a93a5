package main

import (
	"errors"
	"regexp"
)

var flagTerms = []struct {
	option *regexp.Regexp
	flag   string
}{
	{regexp.MustCompile(`\bBrokers\((-?\d+)\)`), "-brokers $1"},
	{regexp.MustCompile(`\bMaxMemory\((\d+)\)`), "-max-memory $1"},
	{regexp.MustCompile(`\bTopic\("([^"]*)", (-?\d+)\)`), `topic "$1" with $2 partitions`},
	{regexp.MustCompile(`\bfewer Replicas\b`), "fewer replicas"},
}

// inFlagTerms replaces the Go options in a startup error with the flags that set them.
func inFlagTerms(err error) error {
	text := err.Error()
	for _, term := range flagTerms {
		text = term.option.ReplaceAllString(text, term.flag)
	}
	return errors.New(text)
}
