package standin

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"slices"
	"strconv"

	"github.com/containerd/errdefs"
	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/api/types/network"
	"github.com/testcontainers/testcontainers-go"
)

func tcp(number uint16) network.Port {
	port, _ := network.PortFrom(number, network.TCP) // it fails only for an empty protocol
	return port
}

// GetContainerID returns a random ID that Docker does not know.
func (c *Container) GetContainerID() string { return c.id }

// SessionID returns the ID of the Testcontainers session.
func (c *Container) SessionID() string { return testcontainers.SessionID() }

// IsRunning reports whether the container is started.
func (c *Container) IsRunning() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.status == container.StateRunning
}

// Inspect returns the container's name, state, configuration and published ports.
func (c *Container) Inspect(ctx context.Context) (info *container.InspectResponse, err error) {
	err = c.locked(ctx, func() error {
		config, hostConfig, running := c.request.config, c.request.hostConfig, c.status == container.StateRunning
		config.Env, config.Labels = slices.Clone(config.Env), maps.Clone(config.Labels)
		config.Hostname, config.ExposedPorts = cmp.Or(config.Hostname, c.id[:12]), network.PortSet{}
		ports := network.PortMap{}
		for inside, outside := range c.hostPorts {
			config.ExposedPorts[tcp(inside)] = struct{}{}
			if running {
				ports[tcp(inside)] = []network.PortBinding{{HostIP: netip.AddrFrom4([4]byte{127, 0, 0, 1}), HostPort: strconv.Itoa(int(outside))}}
			}
		}
		info = &container.InspectResponse{
			ID: c.id, Name: "/" + cmp.Or(c.request.Name, "fakekafka-"+c.id[:12]), Config: &config, HostConfig: &hostConfig,
			State: &container.State{Status: c.status, Running: running}, NetworkSettings: &container.NetworkSettings{Ports: ports},
		}
		return nil
	})
	return info, err
}

// Name returns the container's name with a leading slash, as Docker does.
func (c *Container) Name(ctx context.Context) (string, error) {
	info, err := c.Inspect(ctx)
	if err != nil {
		return "", err
	}
	return info.Name, nil
}

// State returns whether the container is created, running or exited.
func (c *Container) State(ctx context.Context) (*container.State, error) {
	info, err := c.Inspect(ctx)
	if err != nil {
		return nil, err
	}
	return info.State, nil
}

// Ports returns the published ports. A stopped container has none.
func (c *Container) Ports(ctx context.Context) (network.PortMap, error) {
	info, err := c.Inspect(ctx)
	if err != nil {
		return nil, err
	}
	return info.NetworkSettings.Ports, nil
}

// Host returns "localhost".
func (c *Container) Host(context.Context) (string, error) { return Host, nil }

// MappedPort returns the host port for a port inside the container, such as "9093/tcp".
func (c *Container) MappedPort(ctx context.Context, port string) (mapped network.Port, err error) {
	inside, err := network.ParsePort(port)
	if err != nil {
		return mapped, err
	}
	err = c.locked(ctx, func() error {
		outside, served := c.hostPorts[inside.Num()]
		switch {
		case !served || inside.Proto() != network.TCP:
			return errPort(c.module, port)
		case c.status != container.StateRunning:
			return errdefs.ErrNotFound.WithMessage(fmt.Sprintf("port %q not found, because the container is not running", port))
		}
		mapped = tcp(outside)
		return nil
	})
	return mapped, err
}

// PortEndpoint returns SCHEME://HOST:PORT for a port inside the container, or HOST:PORT without a scheme.
func (c *Container) PortEndpoint(ctx context.Context, port, scheme string) (string, error) {
	mapped, err := c.MappedPort(ctx, port)
	if err != nil {
		return "", err
	}
	if scheme != "" {
		scheme += "://"
	}
	return scheme + net.JoinHostPort(Host, mapped.Port()), nil
}

// Endpoint is PortEndpoint for the lowest port.
func (c *Container) Endpoint(ctx context.Context, scheme string) (string, error) {
	return c.PortEndpoint(ctx, tcp(slices.Min(c.module.ports())).String(), scheme)
}
