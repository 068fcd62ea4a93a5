package symptom

import (
	"fmt"
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOf(t *testing.T) {
	want := Symptom{Topic: "out", Missing: true}
	err := fmt.Errorf("the invoices: %w", Attach(os.ErrClosed, want))
	got, ok := Of(err)
	require.True(t, ok)
	require.Equal(t, want, got)
	require.ErrorIs(t, err, os.ErrClosed)
	require.NoError(t, Attach(nil, want))

	for _, err := range []error{nil, os.ErrClosed, (*os.PathError)(nil)} {
		_, ok := Of(err)
		require.False(t, ok)
	}
}
