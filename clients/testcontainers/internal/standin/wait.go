package standin

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/testcontainers/testcontainers-go/wait"
)

// awaitReady runs the wait strategies of the request.
func (c *Container) awaitReady(ctx context.Context) error {
	strategy := c.request.WaitingFor
	if strategy == nil {
		return nil
	}
	if err := wait.Walk(&strategy, func(s wait.Strategy) error { return c.checkStrategy(ctx, s) }); err != nil {
		return fmt.Errorf("%w; the broker is ready when Run returns, so you can remove the strategy", err)
	}
	return strategy.WaitUntilReady(ctx, c)
}

// checkStrategy rejects a strategy that could only run into its timeout.
func (c *Container) checkStrategy(ctx context.Context, strategy wait.Strategy) (err error) {
	switch s := strategy.(type) {
	case *wait.HealthStrategy:
		return errors.New("fakekafka runs no health check")
	case *wait.FileStrategy:
		return errFiles
	case *wait.HostPortStrategy:
		if s.Port != "" {
			_, err = c.MappedPort(ctx, s.Port)
		}
	case *wait.HTTPStrategy:
		if !s.Port.IsZero() {
			_, err = c.MappedPort(ctx, s.Port.String())
		}
	case *wait.LogStrategy:
		text := c.log.text()
		if matched, _ := regexp.MatchString(s.Log, text); !matched && !strings.Contains(text, s.Log) {
			return fmt.Errorf("fakekafka does not log %q; its ready lines are %q", s.Log, c.server.Ready)
		}
	}
	return err
}

var portProbe = regexp.MustCompile(`(?s)^true && .*/proc/net/tcp.*/dev/tcp/localhost/(\d+)`)

// probedPort recognizes the command with which wait.ForListeningPort checks a port from inside.
func probedPort(cmd []string) (port string, ok bool) {
	if len(cmd) != 3 || cmd[0] != "/bin/sh" {
		return "", false
	}
	m := portProbe.FindStringSubmatch(cmd[2])
	if m == nil {
		return "", false
	}
	return m[1], true
}
