// Package servicetest tests a whole Kafka service with one call, as testing/fstest does for a file
// system. Describe the input and the output in a [Service], and pass it to [Run].
//
// Later releases will strengthen the workloads, so a service that has a bug can begin to fail after
// an upgrade. The amount and the timing of the input are not part of the API.
//
// See docs/test-your-service.md for the guide, and docs/more-services.md for databases and other
// kinds of service. docs/reference/servicetest.md has the rules, and what the package cannot find.
package servicetest

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/promise"
	"github.com/fakekafka/fakekafka/servicetest/internal/traffic"
)

// Service describes a service that consumes one topic and commits its offsets to a group. It needs
// Start, Group, In and Input. It also needs Out with Output, or Stored, or both. Setup can provide
// the functions among these.
//
// Its functions are called concurrently for different clusters, unless Reset or Stored is set outside
// Setup. They must report failures to the t that they receive.
type Service struct {
	// Options configure each cluster, and must create the topic In. [fakekafka.WaitLimit] is how long
	// a working service may make no progress; the default is 12 seconds. Above 30 seconds, it also
	// raises the limit of a stop in an outage. Each cluster gets its own copy of a [fakekafka.DataDir].
	Options []fakekafka.Option

	// Start starts an instance with this name, with [fakekafka.Cluster.Go] or [fakekafka.Cluster.Exec].
	// Many instances run at once, so each needs its own ports and its own metrics registry. A service
	// that calls log.Fatal or os.Exit needs Exec.
	Start func(t testing.TB, k *fakekafka.Cluster, name string) *fakekafka.App

	// Group is the consumer group, In is the topic that it reads, and Out is the topic that it writes.
	Group, In, Out string

	// DeadLetter is the dead-letter topic, or several topics separated by commas. An input is parked if
	// a record there contains it or its output, has its key and all of its JSON fields, or names its topic,
	// partition and offset. Any other form needs DeadLetterOf, and the test fails if no record matches.
	// After a disturbance, a parked input is not missing. If the service parks an invalid input among those
	// that Run sends first, it must park it in every subtest.
	DeadLetter string

	// Input returns input i. It must be a pure function of any i from 0 on. Keys should repeat. The
	// first ten inputs should include each kind of invalid record, such as one that cannot be parsed. The
	// keys are spread evenly over the partitions, unless [fakekafka.Record.On] chooses one.
	Input func(i int) fakekafka.Record

	// Output returns matchers for the records that input i causes in Out, or none for a filtered or
	// invalid input. It must be a pure function of i, and no record may fit two matchers.
	Output func(i int) []fakekafka.Record

	// DeadLetterOf, if set, returns matchers for the dead letter of input i. A record in DeadLetter that
	// fits any of them parks that input. Return them for a valid input too, if the service parks it after a
	// failure. Return none for a filtered input, because an input with a matcher and without a result must
	// be parked. It must be a pure function of i, and no record may fit inputs with different values.
	DeadLetterOf func(i int) []fakekafka.Record

	// Setup, if set, is called for each new cluster before any input or instance. It creates what
	// belongs to that cluster alone, such as a database, an HTTP server or a schema registry. s is a
	// copy of the Service, in which Options, Reset and Setup are nil. Setup may set its Start, Stored,
	// Input, Output and DeadLetterOf, and must change no other field. At most four clusters run at once.
	Setup func(t testing.TB, k *fakekafka.Cluster, s *Service)

	// Reset, if set, is called for each new cluster before Setup. It empties a database that all
	// clusters share, so the subtests run one at a time. Prefer Setup.
	Reset func(t testing.TB, k *fakekafka.Cluster)

	// Stored, if set, returns how many effects of input i the database has, and how many it should
	// have. want is usually 1, and 0 for a filtered or invalid input. Stored is polled, beginning before
	// the input is sent. More effects than wanted count as a duplicate.
	Stored func(t testing.TB, k *fakekafka.Cluster, i int) (got, want int)

	// Ordered requires that the outputs of each key first appear in the order of their inputs. It
	// compares only outputs that have equal keys too. Backlog fails if it has compared none.
	Ordered bool

	// ExactlyOnce forbids duplicates even after a disturbance. OddInput allows duplicates, and so does a run
	// or a round that holds a call to a store.
	ExactlyOnce bool

	// Strict adds the checks that a correct service may decline; see [Run].
	Strict bool

	// Churn runs all rounds of the subtest Churn instead of the first four, and adds LongChurn; see [Run].
	// Their seed is 1, unless Options has [fakekafka.Seed], or the environment variable
	// FAKEKAFKA_CHURN_SEED is a positive number or "random".
	Churn bool

	// Skip names subtests, or parts of them, to leave out, so that the test's code shows each accepted
	// risk. If it names RollingRestart, an instance may also fail at the stop that ends another subtest.
	// BusyJoin, Idle, Churn and LongChurn omit the disturbances of the subtests that it names.
	// If it names CleanStop, a commit may move an offset back in any subtest.
	Skip []string
}

// validate leaves the functions to forCluster if Setup may still set them.
func (s *Service) validate() error {
	deadLetters, err := promise.DeadLetterTopics(s.DeadLetter)
	names := subtestNames()
	unknown := slices.IndexFunc(s.Skip, func(name string) bool { return !slices.Contains(names, name) })
	switch {
	case unknown >= 0:
		return fmt.Errorf("Service.Skip has the unknown subtest %.50q; the subtests are %s", s.Skip[unknown], strings.Join(names, ", "))
	case s.Group == "":
		return errors.New("Service.Group is empty")
	case s.In == "":
		return errors.New("Service.In is empty")
	case err != nil:
		return errors.New("Service.DeadLetter has an empty name")
	case s.In == s.Out || slices.Contains(deadLetters, s.In) || slices.Contains(deadLetters, s.Out):
		return errors.New("Service.In, Service.Out and Service.DeadLetter must be different topics")
	case s.Setup == nil:
		return s.validateFunctions()
	}
	return nil
}

func (s *Service) validateFunctions() error {
	switch {
	case s.Start == nil:
		return errors.New("Service.Start is nil")
	case s.Input == nil:
		return errors.New("Service.Input is nil")
	case (s.Out == "") != (s.Output == nil):
		return errors.New("Service.Out and Service.Output must be set together")
	case s.DeadLetterOf != nil && s.DeadLetter == "":
		return errors.New("Service.DeadLetterOf is set, but Service.DeadLetter names no topic")
	case s.Out == "" && s.Stored == nil:
		return errors.New("there is nothing to check: set Service.Out and Service.Output, or Service.Stored")
	case s.Ordered && s.Out == "":
		return errors.New("cannot check Service.Ordered without Service.Out")
	case s.Ordered && !s.repeatsAKey():
		return fmt.Errorf("cannot check Service.Ordered, because no key occurs twice in the first %d inputs", traffic.SampleSize)
	}
	return nil
}

// forCluster calls Reset and Setup, and returns the description of the service on a new cluster.
func (s Service) forCluster(t testing.TB, k *fakekafka.Cluster) (Service, error) {
	if s.Reset != nil {
		paced(t, k, "Reset", func(t testing.TB) { s.Reset(t, k) })
	}
	setup := s.Setup
	if setup == nil {
		return s, nil
	}
	s.Options, s.Reset, s.Setup = nil, nil, nil
	own := s
	own.Skip = slices.Clone(s.Skip)
	paced(t, k, "Setup", func(t testing.TB) { setup(t, k, &own) })
	before, after := reflect.ValueOf(s), reflect.ValueOf(own)
	for i := range before.NumField() {
		name := before.Type().Field(i).Name
		maySet := slices.Contains([]string{"Start", "Stored", "Input", "Output", "DeadLetterOf"}, name)
		if !maySet && !reflect.DeepEqual(before.Field(i).Interface(), after.Field(i).Interface()) {
			return s, fmt.Errorf("Service.Setup has changed Service.%s; it may set only Start, Stored, Input, Output and DeadLetterOf", name)
		}
	}
	if err := own.validateFunctions(); err != nil {
		return s, fmt.Errorf("after Service.Setup: %w", err)
	}
	return own, nil
}

func (s *Service) deadLetters() []string {
	topics, _ := promise.DeadLetterTopics(s.DeadLetter) // validate returns the error
	return topics
}

// writes reports whether the service writes outputs or dead letters.
func (s *Service) writes(known knowledge) bool { return s.Out != "" || len(known.invalid) > 0 }

func (s *Service) repeatsAKey() bool {
	seen := map[string]bool{}
	for i := range traffic.SampleSize {
		if key := s.Input(i).Key; key != nil {
			if seen[string(key)] {
				return true
			}
			seen[string(key)] = true
		}
	}
	return false
}
