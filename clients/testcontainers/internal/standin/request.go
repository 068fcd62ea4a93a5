package standin

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"github.com/moby/moby/api/types/container"
	"github.com/testcontainers/testcontainers-go"
)

// request holds the options of a container, with its modifiers applied.
type request struct {
	testcontainers.GenericContainerRequest
	config     container.Config
	hostConfig container.HostConfig
	options    Options
}

func newRequest(ctx context.Context, m Module, image string, opts []testcontainers.ContainerCustomizer) (_ *request, err error) {
	r := &request{}
	r.Image, r.Started, r.Env = image, true, map[string]string{}
	maps.Copy(r.Env, m.Env)
	for i, opt := range opts {
		if v := reflect.ValueOf(opt); opt == nil || v.Kind() == reflect.Func && v.IsNil() {
			return nil, fmt.Errorf("option %d is nil", i+1)
		} else if createsNetwork(v) {
			return nil, ErrNetwork
		}
		if own, ok := opt.(Options); ok {
			r.options = append(r.options, own...)
		} else if err := opt.Customize(&r.GenericContainerRequest); err != nil {
			return nil, fmt.Errorf("option %d: %w", i+1, err)
		}
	}
	for _, s := range r.ImageSubstitutors {
		if r.Image, err = s.Substitute(r.Image); err != nil {
			return nil, fmt.Errorf("%s: %w", s.Description(), err)
		}
	}
	r.applyModifiers()
	if err := r.check(); err != nil {
		return nil, err
	}
	for _, hooks := range r.LifecycleHooks {
		if err := hooks.Creating(ctx)(r.ContainerRequest); err != nil {
			return nil, fmt.Errorf("PreCreates hook: %w", err)
		}
	}
	return r, nil
}

// createsNetwork recognizes network.WithNewNetwork, which contacts Docker as soon as it is applied.
func createsNetwork(option reflect.Value) bool {
	return option.Kind() == reflect.Func && strings.Contains(runtime.FuncForPC(option.Pointer()).Name(), ".WithNewNetwork.")
}

//lint:file-ignore SA1019 Callers can still set the deprecated fields of a request.

func (r *request) applyModifiers() {
	r.config = container.Config{Image: r.Image, Hostname: r.Hostname, Cmd: r.Cmd, Entrypoint: r.Entrypoint, Labels: map[string]string{}}
	maps.Copy(r.config.Labels, r.Labels)
	for _, name := range slices.Sorted(maps.Keys(r.Env)) {
		r.config.Env = append(r.config.Env, name+"="+r.Env[name])
	}
	if r.ConfigModifier != nil {
		r.ConfigModifier(&r.config)
	}
	r.hostConfig = container.HostConfig{Binds: r.Binds, NetworkMode: r.NetworkMode}
	if r.HostConfigModifier != nil {
		r.HostConfigModifier(&r.hostConfig)
	}
}

// check rejects the options that would change a result and cannot take effect. The others, such as
// labels and resource limits, concern only Docker.
func (r *request) check() error {
	isCustom := func(network string) bool { return network != "" && network != "bridge" && network != "default" }
	switch host := &r.hostConfig; {
	case r.ShouldBuildImage():
		return errors.New("fakekafka cannot build an image; pass the name of its base image and set variables with testcontainers.WithEnv")
	case r.config.Image == "":
		return errors.New("the image name is empty")
	case slices.ContainsFunc(r.Networks, isCustom), isCustom(string(host.NetworkMode)):
		return ErrNetwork
	case len(r.config.Cmd)+len(r.config.Entrypoint) > 0:
		return errors.New("fakekafka runs no command or entrypoint; configure the broker with testcontainers.WithEnv or redpanda.WithBootstrapConfig")
	case len(r.Files) > 0:
		return errFiles
	case len(r.Mounts)+len(host.Mounts)+len(host.Binds)+len(host.VolumesFrom) > 0:
		return errors.New("fakekafka has no mounts or volumes; Stop and Start keep the data, and fakekafka.New with the option DataDir stores it in a directory")
	case r.Reuse:
		return errors.New("fakekafka cannot reuse a container by name; remove the option, or share one container from TestMain")
	case slices.ContainsFunc(r.ExposedPorts, func(port string) bool { return strings.Contains(port, ":") }):
		return errors.New("an exposed port cannot name a host port; set PortBindings with testcontainers.WithHostConfigModifier")
	}
	return nil
}

// checkRestart rejects the options with which a stopped container in Docker does not keep its data.
func (r *request) checkRestart() error {
	switch {
	case r.hostConfig.AutoRemove:
		return errors.New("a container with AutoRemove cannot start again, because Docker removes it when it stops; remove the option")
	case len(r.Tmpfs)+len(r.hostConfig.Tmpfs) > 0:
		return errors.New("fakekafka cannot tell which data a stopped container loses with its tmpfs; remove the option, or run a new container")
	}
	return nil
}

// env returns the container's variables.
func (r *request) env() map[string]string {
	env := map[string]string{}
	for _, pair := range r.config.Env {
		name, value, _ := strings.Cut(pair, "=")
		env[name] = value
	}
	return env
}

// hostPorts maps each port of the module to the host port that it is bound to, or to 0 for a free one.
func (r *request) hostPorts(m Module) (map[uint16]uint16, error) {
	ports := map[uint16]uint16{}
	for _, port := range m.ports() {
		ports[port] = 0
	}
	for port, bindings := range r.hostConfig.PortBindings {
		for _, b := range bindings {
			if b.HostPort == "" {
				continue
			}
			fixed, err := strconv.ParseUint(b.HostPort, 10, 16)
			switch earlier, served := ports[port.Num()]; {
			case !served:
				return nil, errPort(m, port.String())
			case err != nil, earlier != 0 && earlier != uint16(fixed):
				return nil, fmt.Errorf("the binding of port %s: give one host port, as a number", port)
			case b.HostIP.IsValid() && !b.HostIP.IsLoopback() && !b.HostIP.IsUnspecified():
				return nil, fmt.Errorf("the binding of port %s: only loopback is served; use fakekafka.New with the option Listen", port)
			}
			ports[port.Num()] = uint16(fixed)
		}
	}
	return ports, nil
}
