package compose

import (
	"slices"

	"github.com/compose-spec/compose-go/v2/types"
)

// preStartHooks returns the containers that run before the service. Each has the form of a service
// without a name. The loader has given them the service's attributes, except for its volumes.
func (s *service) preStartHooks() (hooks []*service) {
	for _, h := range s.PreStart {
		hook := &service{ServiceConfig: types.ServiceConfig{ContainerSpec: h.ContainerSpec}, project: s.project}
		hook.Volumes = slices.Concat(h.Volumes, s.Volumes) // the first mount of a path applies
		hooks = append(hooks, hook)
	}
	return hooks
}

// readHooks adds the setup of the service's pre_start hooks to its own, which follows it.
func (s *service) readHooks() {
	var actions []action
	for _, hook := range s.hooks {
		hook.image = parseImage(hook.Image)
		hook.readCommand(hook.commandLine())
		hook.warnIfSetupIsUnread()
		actions = append(actions, hook.setup.actions...)
		s.setup.incomplete = s.setup.incomplete || hook.setup.incomplete
		for _, m := range hook.messages {
			s.log(m.level, "its pre_start hook: %s", m.text)
		}
	}
	s.setup.actions = append(actions, s.setup.actions...)
}

// containers returns the service and its pre_start hooks.
func (s *service) containers() []*service { return append([]*service{s}, s.hooks...) }
