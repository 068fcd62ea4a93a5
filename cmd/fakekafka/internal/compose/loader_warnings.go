package compose

import (
	"io"
	"log/slog"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/sirupsen/logrus"
)

// loaderWarnings is the set of warnings that Docker's loader has written to its global logger.
type loaderWarnings map[string]bool

func collectLoaderWarnings() loaderWarnings {
	w := loaderWarnings{}
	logrus.SetOutput(io.Discard)
	logrus.StandardLogger().ReplaceHooks(logrus.LevelHooks{logrus.WarnLevel: {w}})
	return w
}

func (loaderWarnings) Levels() []logrus.Level { return []logrus.Level{logrus.WarnLevel} }

func (w loaderWarnings) Fire(e *logrus.Entry) error {
	w[e.Message] = true
	return nil
}

var unsetVariable = regexp.MustCompile(`^The "(\w+)" variable is not set`)

// logTo passes the warnings on. All unset variables share one line.
func (w loaderWarnings) logTo(log *slog.Logger) {
	var unset []string
	for _, text := range slices.Sorted(maps.Keys(w)) {
		if m := unsetVariable.FindStringSubmatch(text); m != nil {
			unset = append(unset, m[1])
		} else if !strings.Contains(text, "`version` is obsolete") {
			log.Warn(text)
		}
	}
	if len(unset) > 0 {
		log.Warn("these variables are not set, so they are empty: " + strings.Join(unset, ", "))
	}
}
