package standin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/containerd/errdefs"
	tcexec "github.com/testcontainers/testcontainers-go/exec"
)

// ErrNetwork is the error for everything that needs a Docker network.
var ErrNetwork = errors.New("fakekafka runs in this process and is on no Docker network; connect through Host and MappedPort, " +
	"or, if other containers need the broker, run fakekafka's image with Testcontainers' own module")

var (
	errFiles = errors.New("fakekafka has no container file system; configure the broker with testcontainers.WithEnv or " +
		"the options of package redpanda, and load records with Fakekafka().Topic(name).Load")

	// testcontainers.TerminateContainer ignores errors of this class.
	errTerminated = errdefs.ErrNotFound.WithMessage("no such container: it was terminated")
)

func errPort(m Module, port string) error {
	return errdefs.ErrNotFound.WithMessage(fmt.Sprintf("port %q not found; use one of the ports that fakekafka serves, %v", port, m.ports()))
}

// Exec answers the probe of wait.ForListeningPort, and returns an error for any other command.
func (c *Container) Exec(ctx context.Context, cmd []string, _ ...tcexec.ProcessOption) (int, io.Reader, error) {
	output := strings.NewReader("") // callers often read it before they check the error
	if port, ok := probedPort(cmd); ok {
		if _, err := c.MappedPort(ctx, port); err != nil {
			return 1, output, err
		}
		return 0, output, nil
	}
	return 1, output, errors.New("fakekafka cannot run a command in a container; use a Kafka client, or the cluster that Fakekafka() " +
		"returns, as in Fakekafka().Topic(name).Create(partitions)")
}

// Networks returns an error.
func (c *Container) Networks(context.Context) ([]string, error) { return nil, ErrNetwork }

// NetworkAliases returns an error.
func (c *Container) NetworkAliases(context.Context) (map[string][]string, error) {
	return nil, ErrNetwork
}

// ContainerIP returns an error.
func (c *Container) ContainerIP(context.Context) (string, error) { return "", ErrNetwork }

// ContainerIPs returns an error.
func (c *Container) ContainerIPs(context.Context) ([]string, error) { return nil, ErrNetwork }

// CopyToContainer returns an error.
func (c *Container) CopyToContainer(context.Context, []byte, string, int64) error { return errFiles }

// CopyDirToContainer returns an error.
func (c *Container) CopyDirToContainer(context.Context, string, string, int64) error { return errFiles }

// CopyFileToContainer returns an error.
func (c *Container) CopyFileToContainer(context.Context, string, string, int64) error {
	return errFiles
}

// CopyFileFromContainer returns an error.
func (c *Container) CopyFileFromContainer(context.Context, string) (io.ReadCloser, error) {
	return nil, errFiles
}
