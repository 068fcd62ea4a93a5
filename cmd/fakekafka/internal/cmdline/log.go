package cmdline

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"strings"
)

// logFlags select what is written to standard error.
type logFlags struct {
	levelName string
	Level     slog.Level // set by Resolve
	JSON      bool
}

func (f *logFlags) register(fs *flag.FlagSet) {
	fs.StringVar(&f.levelName, "log-level", "", "lowest `level` to log on standard error: debug, info, warn or error (default info, or warn with run)")
	fs.Func("log-format", "`format` of the log: text or json (default text)", func(s string) error {
		if f.JSON = strings.EqualFold(s, "json"); !f.JSON && !strings.EqualFold(s, "text") {
			return errors.New("give text or json")
		}
		return nil
	})
}

// Resolve sets Level.
func (f *logFlags) Resolve(defaultLevel string) error {
	name := strings.Replace(strings.ToLower(cmp.Or(f.levelName, defaultLevel)), "warning", "warn", 1)
	if f.Level.UnmarshalText([]byte(name)) != nil {
		return fmt.Errorf("-log-level %s: give debug, info, warn or error", f.levelName)
	}
	return nil
}
