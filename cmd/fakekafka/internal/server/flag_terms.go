package server

import (
	"regexp"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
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

// NewCluster is fakekafka.New, with flags in place of the Go options in its error.
func NewCluster(opts []fakekafka.Option) (*fakekafka.Cluster, error) {
	k, err := fakekafka.New(opts...)
	if err == nil {
		return k, nil
	}
	text := err.Error()
	for _, term := range flagTerms {
		text = term.option.ReplaceAllString(text, term.flag)
	}
	return nil, textfmt.Reword(err, text)
}
