package eventloop

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestOnceRunsByDeadlineAndThenByCreation(t *testing.T) {
	start, ran := time.Unix(1000, 0), ""
	s := NewEnv(Options{ManualClock: start}).Tasks
	once := func(name string, d time.Duration) func() { return s.Once(name, d, func() { ran += name }) }
	once("e", time.Hour)
	cancelLate := once("b", time.Minute)
	cancel := once("x", time.Millisecond)
	once("c", time.Minute)
	once("d", time.Minute)
	once("a", time.Second)
	cancel()
	cancel()
	require.Equal(t, s.NextTask().At, s.NextWork(start.Add(time.Hour)))
	s.RunTasks(start.Add(time.Minute))
	require.Equal(t, "abcd", ran)
	cancelLate()
	s.RunTasks(start.Add(time.Hour))
	require.Equal(t, "abcde", ran)
	require.Nil(t, s.NextTask())
}
