package program

import (
	"errors"
	"io/fs"
	"os/exec"
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// StartError returns the text of an error from starting a program, without the secrets in its name. A
// variable before a command becomes that name, and so does a whole command in quotes.
func StartError(err error, known textfmt.Secrets) string {
	text := known.Hide(withoutPrivateName(err))
	if text == err.Error() {
		return text
	}
	return text + "; the program's name may have a secret: check its spelling, give each argument separately, and put env before variables"
}

func withoutPrivateName(err error) string {
	var name string
	if e, ok := errors.AsType[*exec.Error](err); ok {
		name = e.Name
	} else if e, ok := errors.AsType[*fs.PathError](err); ok {
		name = e.Path
	}
	var none textfmt.Secrets
	if none.HideScript(name) == name {
		return err.Error()
	}
	shown := none.HideCommand([]string{name})[0]
	return strings.NewReplacer(strconv.Quote(name), strconv.Quote(shown), name, shown).Replace(err.Error())
}
