package servicetest

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"

	searchreport "github.com/fakekafka/fakekafka/internal/search/report"
)

const seedVariable = "FAKEKAFKA_CHURN_SEED"

// churnSeeds are the seeds of the subtests Churn and LongChurn.
type churnSeeds struct {
	cluster, rounds   uint64
	isFromEnvironment bool
}

// chooseSeeds takes the seed in Service.Options, which is 0 if there is none.
func chooseSeeds(option uint64) (churnSeeds, error) {
	const maxRandom = 1e9 // a short number is easier to copy
	s := churnSeeds{cluster: cmp.Or(option, 1), rounds: cmp.Or(option, 1)}
	text := os.Getenv(seedVariable)
	if text == "" {
		return s, nil
	}
	seed, err := strconv.ParseUint(text, 10, 64)
	if text == "random" {
		seed = 1 + rand.Uint64N(maxRandom)
	} else if err != nil || seed == 0 {
		return s, fmt.Errorf(`%s is %.50q; it must be a positive number or "random"`, seedVariable, text)
	}
	if option == 0 {
		s.rounds, s.isFromEnvironment = seed, true
	}
	return s, nil
}

// replay returns the commands that repeat the rounds of a subtest, or nil if it always has these rounds.
func (s churnSeeds) replay(subtest string) (lines []string) {
	if !s.isFromEnvironment {
		return nil
	}
	return replayLines(searchreport.TestCommand(subtest, seedVariable, strconv.FormatUint(s.rounds, 10)))
}
