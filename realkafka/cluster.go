package realkafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
)

const (
	// pollInterval paces waits and retries. Kafka has no way to announce a change.
	pollInterval = 25 * time.Millisecond
	// requestTimeout bounds one operation, including its retries.
	requestTimeout = 30 * time.Second
)

var (
	errClosed = errors.New("the cluster is closed")
	// errPending asks for a retry, because brokers apply a change after the controller confirms it.
	errPending = errors.New("the change has not reached every broker")
)

// cluster implements backend.Backend with a Kafka client.
type cluster struct {
	client  *kgo.Client
	admin   *kadm.Client
	addrs   []string
	closing sync.Once
	// altering keeps SetTopicConfig from seeing the temporary config of another call.
	altering sync.Mutex
	// consumerGroups is whether the brokers know KIP-848.
	consumerGroups bool
	// mayHaveACLs returns the result of askForAuthorizer, which it calls at most once.
	mayHaveACLs func() bool

	// clearing guards cleared, which has the offsets that DeleteRecordsTo has deleted. It is held during
	// a deletion, so that no assertion sees the one without the other.
	clearing sync.RWMutex
	cleared  map[clearedKey][]ledger.Span

	mu      sync.Mutex
	created map[string]creation // by topic name
	failure error
	closed  bool
}

func connect(seeds []string, opts []kgo.Opt) (*cluster, error) {
	client, err := kgo.NewClient(slices.Concat([]kgo.Opt{kgo.ClientID("fakekafka")}, opts, []kgo.Opt{
		kgo.SeedBrokers(seeds...), kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.MetadataMinAge(pollInterval),
		kgo.RetryBackoffFn(func(int) time.Duration { return 4 * pollInterval }),
	})...)
	if err != nil {
		return nil, fmt.Errorf("%s=%s: %w", EnvBootstrap, strings.Join(seeds, ","), err)
	}
	c := &cluster{client: client, admin: kadm.NewClient(client), created: map[string]creation{}, cleared: map[clearedKey][]ledger.Span{}}
	c.mayHaveACLs = sync.OnceValue(c.askForAuthorizer)
	var resp *kmsg.MetadataResponse
	err = c.retry(func(ctx context.Context) error {
		versions, err := kmsg.NewPtrApiVersionsRequest().RequestWith(ctx, client)
		if err != nil {
			return err
		}
		c.consumerGroups = kversion.FromApiVersionsResponse(versions).HasKey(kmsg.ConsumerGroupDescribe.Int16())
		resp, err = c.running(ctx)
		return err
	})
	if err != nil {
		client.Close()
		return nil, fmt.Errorf("cannot reach %s=%s: %w", EnvBootstrap, strings.Join(seeds, ","), err)
	}
	c.addrs = addrsOf(resp)
	return c, nil
}

// addrsOf returns the addresses of the running brokers, in order of node ID.
func addrsOf(resp *kmsg.MetadataResponse) (addrs []string) {
	byID := func(a, b kmsg.MetadataResponseBroker) int { return cmp.Compare(a.NodeID, b.NodeID) }
	for _, b := range slices.SortedFunc(slices.Values(resp.Brokers), byID) {
		addrs = append(addrs, net.JoinHostPort(b.Host, fmt.Sprint(b.Port)))
	}
	return addrs
}

// retry calls try until it returns nil or a permanent error, for at most requestTimeout.
func (c *cluster) retry(try func(context.Context) error) error {
	if err := c.CheckOpen(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	for {
		err := try(ctx)
		// Before the first contact, a failed connection means a wrong address or wrong credentials.
		again := kerr.IsRetriable(firstShardError(err)) || errors.Is(err, errPending) || c.addrs != nil && isConnectionError(err)
		if !again || sleep(ctx) != nil {
			return err
		}
	}
}

// isConnectionError reports whether a request got no response.
func isConnectionError(err error) bool {
	err = firstShardError(err)
	return kgo.IsRetryableBrokerErr(err) || errors.Is(err, errNoResponse) ||
		errors.As(err, new(*net.OpError)) || errors.As(err, new(*kgo.ErrFirstReadEOF))
}

func sleep(ctx context.Context) error {
	select {
	case <-ctx.Done():
	case <-time.After(pollInterval):
	}
	return ctx.Err()
}

// found reports whether a read succeeded. It keeps any error but a notFoundError for Err.
func (c *cluster) found(err error) bool {
	if err != nil && !errors.As(err, new(notFoundError)) {
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.failure == nil {
			c.failure = fmt.Errorf("reading from the real cluster: %w", err)
		}
	}
	return err == nil
}

func (c *cluster) Err() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.failure
}

func (c *cluster) CheckOpen() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return errClosed
	}
	return nil
}

// createdTopics returns the sorted topics that this connection has created and not deleted.
func (c *cluster) createdTopics() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Sorted(maps.Keys(c.created))
}

// DeleteTopics gives up once the cluster is unreachable, so that it waits for only one timeout.
func (c *cluster) DeleteTopics(prefix string) (err error) {
	topics := slices.DeleteFunc(c.createdTopics(), func(topic string) bool { return !strings.HasPrefix(topic, prefix) })
	for i, topic := range topics {
		failure := c.DeleteTopicNow(topic)
		err = errors.Join(err, failure)
		if rest := topics[i+1:]; len(rest) > 0 && isConnectionError(failure) {
			return errors.Join(err, fmt.Errorf("these topics were not deleted either: %s", strings.Join(rest, ", ")))
		}
	}
	return err
}

// Close deletes the topics that this connection created.
func (c *cluster) Close() (err error) {
	c.closing.Do(func() {
		err = c.DeleteTopics("")
		c.client.Close()
		c.mu.Lock()
		defer c.mu.Unlock()
		c.closed = true
	})
	return err
}

func (c *cluster) Await(ctx context.Context, check func() bool) error {
	for {
		ok := check()
		if err := cmp.Or(c.CheckOpen(), c.Err()); ok || err != nil {
			return err
		}
		if err := sleep(ctx); err != nil {
			return err
		}
	}
}

func (c *cluster) Addrs() []string { return slices.Clone(c.addrs) }
func (c *cluster) Now() time.Time  { return time.Now() }
func (c *cluster) Look(fn func())  { fn() }
