package compose

import (
	"context"
	"fmt"
	"log/slog"
	"slices"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// message is a line of the log about a service.
type message struct {
	level slog.Level
	text  string
	mark  textfmt.HarmlessMark // of a harmless warning
}

func (s *service) log(level slog.Level, format string, args ...any) {
	s.messages = append(s.messages, message{level: level, text: fmt.Sprintf(format, args...)})
}

// warn reports a difference from Docker that can change the result of a test.
func (s *service) warn(format string, args ...any) { s.log(slog.LevelWarn, format, args...) }

// warnHarmless reports a likely mistake in the file that cannot change the result of a test.
func (s *service) warnHarmless(kind textfmt.Harmless, name, text string) {
	s.messages = append(s.messages, message{slog.LevelWarn, text, textfmt.HarmlessMark{Kind: kind, Name: name}})
}

// note reports a difference from Docker that needs no action.
func (s *service) note(format string, args ...any) { s.log(slog.LevelInfo, format, args...) }

// logMessages logs each message once, with all services that it applies to. Warnings come first.
func (p *project) logMessages(log *slog.Logger) {
	var messages []message
	owners := map[message][]*service{}
	for _, s := range p.filter(func(s *service) bool { return s.active }) {
		for _, m := range s.messages {
			if owners[m] == nil {
				messages = append(messages, m)
			}
			owners[m] = slices.Compact(append(owners[m], s))
		}
	}
	slices.SortStableFunc(messages, func(a, b message) int { return int(b.level - a.level) })
	for _, m := range messages {
		ctx := context.Background()
		if m.mark.Kind != "" {
			ctx = m.mark.Kind.About(m.mark.Name)
		}
		log.Log(ctx, m.level, "service "+namesOf(owners[m])+": "+m.text)
	}
}
