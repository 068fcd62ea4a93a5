package shortcut

import (
	"os"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/groups/model"
)

func TestSwitchesMatchTheDocs(t *testing.T) {
	t.Parallel()
	doc, err := os.ReadFile("../../../docs/reference/options.md")
	require.NoError(t, err)
	_, table, found := strings.Cut(string(doc), "| Group shortcut |")
	require.True(t, found)
	table, _, _ = strings.Cut(table, "\n\n")
	var rows []string
	for _, line := range strings.Split(table, "\n")[2:] { // after the header and its rule
		rows = append(rows, strings.TrimSpace(strings.Split(line, "|")[1]))
	}
	var tags []string
	for _, field := range reflect.VisibleFields(reflect.TypeFor[Switches]()) {
		tags = append(tags, field.Tag.Get("doc"))
	}
	require.Equal(t, tags, rows)
}

func TestPromptSetsEverySwitch(t *testing.T) {
	t.Parallel()
	require.Zero(t, SwitchesFor(&model.Config{InitialRebalanceDelay: time.Second}))
	on := SwitchesFor(&model.Config{InitialRebalanceDelay: time.Second, Prompt: true})
	for i, field := range reflect.VisibleFields(reflect.TypeOf(on)) {
		require.True(t, reflect.ValueOf(on).Field(i).Bool(), field.Name)
	}
}
