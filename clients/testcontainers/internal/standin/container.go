package standin

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/moby/moby/api/types/container"
	"github.com/testcontainers/testcontainers-go"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
)

// Container is a testcontainers.Container. Its methods are safe for concurrent use.
type Container struct {
	id      string
	module  Module
	request *request
	server  Server
	broker  *fakekafka.BrokerHandle
	log     *containerLog

	mu        sync.Mutex
	status    container.ContainerState // StateRemoving after Terminate
	hostPorts map[uint16]uint16        // by the port inside the container
	stopHTTP  []func()
}

var _ testcontainers.Container = (*Container)(nil)

// Run creates a container and, unless an option prevents it, starts it. If only the start fails,
// Run returns the container with the error, and the caller terminates it.
func Run(ctx context.Context, m Module, image string, opts []testcontainers.ContainerCustomizer) (*Container, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	r, err := newRequest(ctx, m, image, opts)
	if err != nil {
		return nil, err
	}
	c, err := create(m, r)
	if err != nil {
		return nil, err
	}
	if err := c.runHooks(ctx, "PostCreates", hooks.Created); err != nil {
		return c, err
	}
	if r.Started {
		return c, c.Start(ctx)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.halt()
	return c, nil
}

func create(m Module, r *request) (_ *Container, err error) {
	var id [32]byte
	_, _ = rand.Read(id[:]) // it never fails
	c := &Container{id: hex.EncodeToString(id[:]), module: m, request: r, log: newLog(), status: container.StateCreated}
	if c.hostPorts, err = r.hostPorts(m); err != nil {
		return nil, err
	}
	setup := Setup{Image: r.config.Image, Env: r.env(), Log: c.logger(), options: r.options}
	for _, port := range m.KafkaPorts {
		setup.listen = append(setup.listen, loopback(c.hostPorts[port]))
	}
	if c.server, err = m.Build(setup); err != nil {
		return nil, err
	}
	c.broker = c.server.Cluster.Broker(c.server.Cluster.NodeIDs()[0])
	for i, port := range m.KafkaPorts {
		c.hostPorts[port] = portOf(c.server.Cluster.Listeners()[i].Bootstrap())
	}
	if r.LogConsumerCfg != nil {
		for _, consumer := range r.LogConsumerCfg.Consumers {
			c.FollowOutput(consumer)
		}
	}
	return c, nil
}

// logger returns a logger that writes to the container's log.
func (c *Container) logger() *slog.Logger { return slog.New(slog.NewTextHandler(c.log, nil)) }

func loopback(port uint16) string { return fmt.Sprintf("127.0.0.1:%d", port) }

// portOf returns the port of a listener's address.
func portOf(address string) uint16 {
	_, text, _ := net.SplitHostPort(address)
	port, _ := strconv.ParseUint(text, 10, 16)
	return uint16(port)
}

// ClusterOf returns the cluster behind a container, or nil if Run did not create the container.
func ClusterOf(c testcontainers.Container) *fakekafka.Cluster {
	if c, ok := c.(*Container); ok {
		return c.server.Cluster
	}
	return nil
}

// Env returns the value of one of the container's variables.
func (c *Container) Env(name string) string { return c.request.env()[name] }

type hooks = testcontainers.ContainerLifecycleHooks

// runHooks runs the hooks of one phase. They may call the container, so the caller must not hold c.mu.
func (c *Container) runHooks(ctx context.Context, name string, phase func(hooks, context.Context) func(testcontainers.Container) error) error {
	for _, h := range c.request.LifecycleHooks {
		if err := phase(h, ctx)(c); err != nil {
			return fmt.Errorf("%s hook: %w", name, err)
		}
	}
	return nil
}

// locked calls fn with c.mu held, unless the context has ended or the container is terminated.
func (c *Container) locked(ctx context.Context, fn func() error) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.status == container.StateRemoving {
		return errTerminated
	}
	return fn()
}

func (c *Container) exists(ctx context.Context) error {
	return c.locked(ctx, func() error { return nil })
}

// Start starts the container, with the data and ports that it had, and runs its wait strategies.
func (c *Container) Start(ctx context.Context) error {
	if err := c.exists(ctx); err != nil {
		return err
	}
	if err := c.runHooks(ctx, "PreStarts", hooks.Starting); err != nil {
		return err
	}
	if err := c.locked(ctx, c.launch); err != nil {
		return err
	}
	if err := c.runHooks(ctx, "PostStarts", hooks.Started); err != nil {
		return err
	}
	if err := c.awaitReady(ctx); err != nil {
		return fmt.Errorf("wait strategy: %w", err)
	}
	return c.runHooks(ctx, "PostReadies", hooks.Readied)
}

// launch opens all ports. The caller holds c.mu.
func (c *Container) launch() error {
	if c.status == container.StateExited {
		if err := c.request.checkRestart(); err != nil {
			return err
		}
	}
	// The test can also stop and start the broker itself, so the status does not show whether it runs.
	runs := func(b core.Broker) bool { return b.ID == c.broker.ID() && b.Running }
	if !slices.ContainsFunc(core.Of(c.server.Cluster).Brokers(), runs) {
		if err := c.broker.Start(); err != nil {
			return err
		}
	}
	if c.status == container.StateRunning {
		return nil
	}
	for _, port := range c.module.HTTPPorts {
		bound, stop, err := c.serveHTTP(c.hostPorts[port], c.server.Handlers[port])
		if err != nil {
			c.halt()
			return err
		}
		c.hostPorts[port], c.stopHTTP = bound, append(c.stopHTTP, stop)
	}
	c.status = container.StateRunning
	for _, line := range c.server.Ready {
		fmt.Fprintln(c.log, line)
	}
	return nil
}

// Stop closes the container's ports and connections, and keeps its data.
func (c *Container) Stop(ctx context.Context, _ *time.Duration) error {
	if err := c.exists(ctx); err != nil {
		return err
	}
	if err := c.runHooks(ctx, "PreStops", hooks.Stopping); err != nil {
		return err
	}
	if err := c.locked(ctx, func() error { c.halt(); return nil }); err != nil {
		return err
	}
	return c.runHooks(ctx, "PostStops", hooks.Stopped)
}

// halt closes all ports. The caller holds c.mu.
func (c *Container) halt() {
	for _, stop := range c.stopHTTP {
		stop()
	}
	c.stopHTTP = nil
	if c.status == container.StateRunning {
		c.status = container.StateExited
	}
	_ = c.broker.Stop() // it fails only if the broker is stopped or the cluster is closed
}

// Terminate stops the container and closes its cluster. It does so even if the context has ended or
// a hook fails, because no reaper would clean up later.
func (c *Container) Terminate(ctx context.Context, opts ...testcontainers.TerminateOption) error {
	ctx = testcontainers.NewTerminateOptions(ctx, opts...).Context()
	always := context.WithoutCancel(ctx)
	if err := c.exists(always); err != nil {
		return err
	}
	errs := []error{c.Stop(ctx, nil), c.runHooks(ctx, "PreTerminates", hooks.Terminating)}
	if err := c.locked(always, func() error {
		c.halt()
		c.status = container.StateRemoving
		return nil
	}); err != nil {
		return err
	}
	if c.server.Close != nil {
		c.server.Close()
	}
	c.server.Cluster.Close()
	c.log.stopConsumers()
	return errors.Join(append(errs, c.runHooks(ctx, "PostTerminates", hooks.Terminated))...)
}
