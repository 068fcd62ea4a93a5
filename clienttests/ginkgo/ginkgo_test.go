//go:build long

// Package ginkgo checks fakekafka under Ginkgo and testify suites.
package ginkgo

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"testing"

	"github.com/onsi/ginkgo/v2"
	"github.com/stretchr/testify/require"
	"github.com/stretchr/testify/suite"
	"github.com/twmb/franz-go/pkg/kgo"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// results runs a suite in a child process, because some of its tests must fail and Ginkgo runs
// only once per process. It compares the lines that the suite prints with report.
func results(t *testing.T, run func(), want ...string) {
	const child = "FAKEKAFKA_TEST_CHILD"
	if os.Getenv(child) != "" {
		run()
		return
	}
	t.Parallel()
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$", "-test.timeout=5m")
	cmd.Env = append(os.Environ(), child+"=1")
	out, _ := cmd.CombinedOutput()
	var got []string
	for _, m := range regexp.MustCompile(`RESULT (.*)`).FindAllSubmatch(out, -1) {
		got = append(got, string(m[1]))
	}
	require.ElementsMatch(t, want, got, "%s", out)
	require.Contains(t, string(out), "panicked: boom")
	require.NotContains(t, string(out), "DATA RACE")
}

func report(name string, failed bool) { fmt.Printf("RESULT %s failed=%t\n", name, failed) }

// join starts a member. The returned function closes it and requires that its LeaveGroup succeeded.
func join(tb testing.TB, k *fk.Cluster) (leave func()) {
	c, err := kgo.NewClient(kgo.SeedBrokers(k.Bootstrap()), kgo.ClientID(k.Name("worker")), kgo.ConsumerGroup(k.Name("g")), kgo.ConsumeTopics(k.Name("o")))
	require.NoError(tb, err)
	return func() {
		c.Close()
		require.Contains(tb, k.Group("g").Timeline(), " left")
	}
}

func pause(tb testing.TB, k *fk.Cluster) {
	k.Group("g").AwaitStable(tb, 1)
	require.NoError(tb, k.Group("g").Member(k.Name("worker")).Pause())
}

func panicInHook(tb testing.TB, k *fk.Cluster) {
	k.On(fk.JoinGroup).Times(1).Observe(func(*fk.Call) { panic("boom") })
	tb.Cleanup(join(tb, k))
	k.Group("g").AwaitStable(tb, 1)
}

func TestGinkgo(t *testing.T) {
	results(t, func() {
		shared := fk.Start(t)
		for name, start := range map[string]func(testing.TB, ...fk.Option) *fk.Cluster{"Start": fk.Start, "Scope": shared.Scope} {
			ginkgo.Describe(name, func() {
				var k *fk.Cluster
				tb := ginkgo.GinkgoTB()
				ginkgo.BeforeEach(func() { k = start(tb, fk.Topic("o", 1)) })
				ginkgo.It("panic", func() { panicInHook(tb, k) })
				ginkgo.It("pause", func() {
					ginkgo.DeferCleanup(join(tb, k))
					pause(tb, k)
				})
				ginkgo.It("hold", func() {
					k.Group("g").Hold(fk.Leave)
					ginkgo.DeferCleanup(join(tb, k))
					k.Group("g").AwaitStable(tb, 1)
				})
			})
		}
		ginkgo.ReportAfterEach(func(r ginkgo.SpecReport) { report(r.FullText(), r.Failed()) })
		ginkgo.RunSpecs(t, "fakekafka")
	}, "Start panic failed=true", "Start pause failed=false", "Start hold failed=false",
		"Scope panic failed=true", "Scope pause failed=false", "Scope hold failed=false")
}

type workerSuite struct {
	suite.Suite
	shared, k *fk.Cluster
	leave     func()
}

func (s *workerSuite) SetupSuite() { s.shared = fk.Start(s.T()) }

func (s *workerSuite) SetupTest() {
	t := s.T()
	t.Cleanup(func() { report(t.Name(), t.Failed()) })
	s.k, s.leave = s.shared.Scope(t, fk.Topic("o", 1)), nil
}

func (s *workerSuite) TearDownTest() {
	if s.leave != nil {
		s.k.ReleaseAll()
		s.leave()
	}
}

func (s *workerSuite) TestPanic() { panicInHook(s.T(), s.k) }

func (s *workerSuite) TestPauseThenCleanup() {
	s.T().Cleanup(join(s.T(), s.k))
	pause(s.T(), s.k)
}

func (s *workerSuite) TestPauseThenTearDown() {
	s.leave = join(s.T(), s.k)
	s.k.Group("g").Hold(fk.Leave)
	pause(s.T(), s.k)
}

func TestTestify(t *testing.T) {
	results(t, func() { suite.Run(t, new(workerSuite)) },
		"TestTestify/TestPanic failed=true", "TestTestify/TestPauseThenCleanup failed=false", "TestTestify/TestPauseThenTearDown failed=false")
}
