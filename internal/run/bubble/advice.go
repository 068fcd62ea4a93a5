package bubble

import (
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/run/goroutines"
)

const (
	franzGo = goroutines.FranzGo
	kafkaGo = goroutines.KafkaGo
	sarama  = goroutines.Sarama
	shopify = goroutines.ShopifySarama

	goMetrics = "github.com/rcrowley/go-metrics"
)

const useTCP = "use fakekafka.Start instead of Bubble"

const shopifyAdvice = "Shopify/sarama has no adapter, which a bubble needs. Update to IBM/sarama, or " + useTCP + "."

// withheldAdvice applies if a client waits for a lock during a pause or a hold.
const withheldAdvice = "Call Resume or Release before the test sleeps, waits or skips time, " +
	"remove the member with Evict instead of pausing it, or " + useTCP + "."

// obstacle is a known cause of a freeze.
type obstacle struct {
	wait   wait
	code   []string // the wait is in one of these packages; empty matches any
	advice string
}

// obstacles has the specific entries before the general ones.
var obstacles = []obstacle{
	{lock, []string{franzGo}, "franz-go holds a mutex while it waits, as in transactions, concurrent commits and commits during a rebalance. " +
		"Run go test with -tags synctests, which replaces its mutexes with channels. If the tag is already set, upgrade to franz-go 1.21 or later, or " + useTCP + "."},
	{lock, []string{shopify}, shopifyAdvice},
	{lock, []string{sarama}, "sarama holds a broker's lock during a request, so a commit or Close waits for a request that waits for time. " +
		"Call saramatest.Configure after all other settings, " +
		"and let Consume return before Close. End a pause within 30 s of virtual time, and skip longer times with FastForward. " +
		"For latency, delays, and pauses or holds that meet a call of Commit, " + useTCP + "."},
	{lock, []string{kafkaGo}, "kafka-go holds a connection's lock during a request. " +
		"Call kafkagotest.ConfigureReader, which keeps heartbeats and commits apart unless the reader uses TLS or WatchPartitionChanges. " +
		"Otherwise do not pause, delay or hold a request while another one needs the same connection, or " + useTCP + "."},
	{lock, nil, "A goroutine holds a mutex while it waits for time, directly or through a request to the broker. " +
		"Unlock before the wait, or replace the mutex with a channel of capacity 1 that is made in the bubble."},

	{socket, []string{franzGo}, "franz-go uses a real socket. Create the client with kgotest.Opts(k, name) or kgo.Dialer(k.DialContext), and pass no other dialer after it."},
	{socket, []string{shopify}, shopifyAdvice},
	{socket, []string{sarama}, "sarama uses a real socket. Call saramatest.Configure(k, name, config), and do not replace config.Net.Proxy afterwards."},
	{socket, []string{kafkaGo}, "kafka-go uses a real socket. Call kafkagotest.ConfigureReader or ConfigureWriter, or set Dialer.DialFunc and Transport.Dial to k.DialContext."},
	{socket, []string{"database/sql", "github.com/jackc/", "github.com/lib/pq", "github.com/go-sql-driver/", "github.com/redis/", "go.mongodb.org/"},
		"A database connection uses a real socket. Replace the database with an in-memory fake, or " + useTCP + "."},
	{socket, []string{"net/http"}, "An HTTP client or server uses a real socket, even if it is idle. " +
		"Start the server with httptest.NewTestServer and call it through its Client method, which uses no socket. " +
		"Otherwise call the handler through a custom http.RoundTripper, or " + useTCP + "."},
	{socket, nil, "Kafka clients must dial with k.DialContext. Replace other sockets and pipes with net.Pipe or io.Pipe, " +
		"open and serve them outside the bubble, or " + useTCP + "."},

	{systemCall, nil, "Wait for other programs, files and name lookups outside the bubble, or " + useTCP + "."},

	{outside, []string{goMetrics}, "sarama's metrics use a global ticker. " +
		"With IBM/sarama, call saramatest.Configure(k, name, config) after all other settings. Otherwise set metrics.UseNilMetrics = true before creating a client."},
	{outside, []string{shopify}, shopifyAdvice},
	{outside, []string{sarama}, "sarama reuses channels through global pools, and this one was made outside the bubble. " +
		"Call saramatest.Configure(k, name, config), and do not run sarama in parallel tests."},
	{outside, nil, "Create channels, contexts, timers and clients inside the function passed to Bubble, and use the t that it receives."},
}

// obstacleOf returns the first obstacle that matches a blocked goroutine.
func obstacleOf(g goroutine) obstacle {
	for _, o := range obstacles {
		if o.wait == g.wait() && (o.code == nil || slices.ContainsFunc(o.code, g.blockedIn)) {
			return o
		}
	}
	return obstacle{}
}

// blockedIn reports whether the goroutine waits in a package. Outside the standard library only the
// innermost call counts, because a client may call back into the application.
func (g goroutine) blockedIn(prefix string) bool {
	if goroutines.IsStandard(prefix) {
		return strings.Contains("\n"+g.stack, "\n"+prefix)
	}
	frames := g.frames()
	return len(frames) > 0 && strings.HasPrefix(strings.TrimPrefix(frames[0].function, createdBy), prefix)
}

func (g goroutine) inKafkaClient() bool {
	return slices.ContainsFunc([]string{franzGo, kafkaGo, sarama, shopify}, g.blockedIn)
}

func adviceFor(blockers []goroutine) (advice []string) {
	for _, g := range blockers {
		if text := obstacleOf(g).advice; !slices.Contains(advice, text) {
			advice = append(advice, text)
		}
	}
	return advice
}
