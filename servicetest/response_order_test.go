package servicetest

import (
	"context"
	"testing"

	"github.com/stretchr/testify/assert"

	searchreport "github.com/fakekafka/fakekafka/internal/search/report"
)

func TestReverseSearchNamesTheRunsThatItLeftOut(t *testing.T) {
	const unfinished, noWrite = "those runs did not finish", "the second run without faults had no such write"
	tiers := func(core, repeats int) []searchreport.Tier {
		return []searchreport.Tier{searchreport.Core: {Cut: core}, searchreport.Repeats: {Cut: repeats}}
	}
	for name, c := range map[string]struct {
		report searchreport.Report
		want   string
	}{
		"whole replay":           {searchreport.Report{Passed: 1}, ""},
		"cut replay":             {searchreport.Report{Cut: 1}, unfinished},
		"whole core":             {searchreport.Report{Passed: 2, Cut: 3, Tiers: tiers(0, 3)}, ""},
		"cut optional run":       {searchreport.Report{Passed: 1, Cut: 1, Tiers: tiers(1, 0)}, unfinished},
		"inconclusive":           {searchreport.Report{Inconclusive: true, Tiers: tiers(0, 0)}, unfinished},
		"one partition per call": {searchreport.Report{Tiers: tiers(0, 0)}, noWrite},
	} {
		assert.Equal(t, c.want, whyNotReversed(&c.report, nil), name)
	}
	assert.Equal(t, unfinished, whyNotReversed(nil, context.DeadlineExceeded))
}
