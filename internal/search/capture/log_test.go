package capture

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func count(l *runLog, from, to int) {
	for i := from; i <= to; i++ {
		l.add(fmt.Sprint(i))
	}
}

func TestLogKeepsTheLinesAroundAFault(t *testing.T) {
	var l runLog
	l.mark("w: restarted", false)
	count(&l, 1, 100)
	require.Equal(t, "… 80 lines 81 82 83 84 85 86 87 88 89 90 91 92 93 94 95 96 97 98 99 100", strings.Join(l.lines(), " "))
	l.mark("w crashed", true)
	count(&l, 101, 200)
	l.mark("w: restarted", false)
	count(&l, 201, 300)
	require.Equal(t, "… 94 lines 95 96 97 98 99 100 --- FAULT: w crashed --- 101 102 103 104 105 106 107 108 109 110 "+
		"… 84 lines 195 196 197 198 199 200 --- w: restarted --- 201 202 203 … 91 lines 295 296 297 298 299 300", strings.Join(l.lines(), " "))
}

func TestLogOfOnlyMarksIsEmpty(t *testing.T) {
	var l runLog
	l.mark("w crashed", true)
	require.Empty(t, l.lines())
}

func TestLogJoinsWrites(t *testing.T) {
	var l runLog
	for _, part := range []string{"\x1b[3", "1mred\x1b[0m\r\n\nun", "ended"} {
		l.write([]byte(part))
	}
	require.Equal(t, []string{"red", "unended"}, l.lines())
	require.Equal(t, []string{"red", "unended"}, l.lines())
}

func TestLogIsBounded(t *testing.T) {
	var l runLog
	for i := range 1000 {
		l.mark("event", i%10 == 0)
		count(&l, 1, 30)
		l.write([]byte(strings.Repeat("x", 1000)))
	}
	require.Less(t, len(l.lines()), 2000)
	require.Less(t, cap(l.partial)+cap(l.recent), 10_000)
}

func TestFocusIsTheLineOfTheFirstFault(t *testing.T) {
	var l runLog
	for i := range 100 {
		l.add("line")
		if i == 40 || i == 80 {
			l.mark(fmt.Sprint("fault ", i), true)
		}
	}
	require.Contains(t, l.lines()[l.focus()], "fault 40")
}
