package broker_test

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

func (fx shareFixture) droppedLetters() (found []fakekafka.Diagnosis) {
	for _, d := range fx.k.Diagnoses() {
		if d.Kind == fakekafka.DiagnosisDroppedDeadLetters {
			found = append(found, d)
		}
	}
	return found
}

// letterFailure returns the failure of a wait for a record that never reaches a topic.
func (fx shareFixture) letterFailure(t *testing.T, topic string) string {
	return faketb.FatalMessage(t, func(t testing.TB) { fx.k.Topic(topic).AwaitRecords(t, fakekafka.InOrder(fakekafka.V("never"))) })
}

func TestRemediesForDroppedDeadLetters(t *testing.T) {
	t.Parallel()
	const enable = "errors.deadletterqueue.group.enable"
	topicConfig := func(name, value string) func(shareFixture) {
		return func(fx shareFixture) { fx.k.Topic("dlq.in").SetConfig(name, value) }
	}
	letterTopic := func(name string) func(shareFixture) {
		return func(fx shareFixture) { fx.g.SetConfig(letterTopicConfig, name) }
	}
	for name, c := range map[string]struct {
		topic, remedy   string
		breakIt, follow func(shareFixture)
	}{
		"not enabled": {"dlq.in", "set that topic config", topicConfig(enable, "false"), topicConfig(enable, "true")},
		"too large":   {"dlq.in", "raise the topic's max.message.bytes", topicConfig("max.message.bytes", "100"), topicConfig("max.message.bytes", "1000")},
		"prefix":      {"failed", "set the group's " + letterTopicConfig + " to such a topic", letterTopic("failed"), letterTopic("dlq.in")},
		"missing": {"dlq.in", "create the topic with " + enable + "=true",
			func(fx shareFixture) { fx.k.Topic("dlq.in").Delete() },
			func(fx shareFixture) { fx.k.Topic("dlq.in").Create(1, takesLetters) }},
	} {
		t.Run(name, func(t *testing.T) {
			var log bytes.Buffer
			fx, a := startLetters(t, fakekafka.WaitLimit(time.Millisecond), fakekafka.Topic("failed", 1, takesLetters),
				fakekafka.Logger(slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelWarn}))))
			c.breakIt(fx)
			require.Zero(t, a.ack(0, ackReject))
			require.Zero(t, a.ack(1, ackReject))
			fx.g.RequireArchived(t, "in", 0, 1)
			found := fx.droppedLetters()
			require.Len(t, found, 1)
			require.Equal(t, []string{"g", c.topic}, []string{found[0].Group, found[0].Topic})
			require.Contains(t, found[0].Message, "2 letters dropped so far; "+c.remedy)
			failure := fx.letterFailure(t, c.topic)
			require.Contains(t, failure, found[0].Message)
			require.Equal(t, 1, strings.Count(failure, "dead letters of share group"))

			c.follow(fx)
			require.Zero(t, a.ack(2, ackReject))
			fx.requireLetters("dlq.in", "2")
			require.Equal(t, found, fx.droppedLetters(), "the earlier letters are still lost")
			fx.k.Close()
			require.Equal(t, 1, strings.Count(log.String(), "diagnosis=dropped-dead-letters"))
		})
	}
}

func TestDelayedDeadLetterIsDiagnosedOnlyWhenDropped(t *testing.T) {
	t.Parallel()
	fx := rejectWithoutLeader(t, stoppedClock)
	require.Empty(t, fx.droppedLetters())
	fx.k.FastForward(30 * time.Second)
	require.Len(t, fx.droppedLetters(), 1)
	require.Regexp(t, "has no leader; 1 letter dropped so far$", fx.droppedLetters()[0].Message)
}

func TestFailedWaitShowsDeadLettersForAMisspelledTopic(t *testing.T) {
	t.Parallel()
	fx, a := startLetters(t, fakekafka.WaitLimit(time.Millisecond), fakekafka.Topic("other", 1))
	fx.g.SetConfig(letterTopicConfig, "dlq.inn")
	require.Zero(t, a.ack(0, ackReject))
	failure := fx.letterFailure(t, "dlq.in")
	require.Regexp(t, `not written to dlq.inn: the topic does not exist.*did you mean "dlq.in"\?`, failure)
	require.NotContains(t, failure, "create the topic")
	require.NotContains(t, fx.letterFailure(t, "other"), "dead letters of share group")

	fx.g.SetConfig(letterTopicConfig, "dlq.in")
	require.Zero(t, a.ack(1, ackReject))
	fx.requireLetters("dlq.in", "1")
}
