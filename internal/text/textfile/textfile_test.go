package textfile

import (
	"os"
	"path/filepath"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/require"
)

func TestDecode(t *testing.T) {
	for _, data := range []string{"zü", "\xef\xbb\xbfzü", "\xff\xfez\x00\xfc\x00", "\xfe\xff\x00z\x00\xfc"} {
		text, err := Decode([]byte(data))
		require.NoError(t, err)
		require.Equal(t, "zü", text, "%q", data)
		require.NoError(t, Check(text))
	}
	_, err := Decode([]byte("z\x00\xfc\x00"))
	require.ErrorContains(t, err, "save it as UTF-8")
}

func TestCheckRejectsOtherEncodings(t *testing.T) {
	for _, data := range []string{"z\xfc", "\xef\xbb\xbfz\xfc"} {
		text, err := Decode([]byte(data))
		require.NoError(t, err)
		require.True(t, utf8.ValidString(text), "%q", data)
		require.ErrorContains(t, Check(text), "save the file as UTF-8", "%q", data)
	}
}

func TestReadLimit(t *testing.T) {
	path := filepath.Join(t.TempDir(), "f")
	require.NoError(t, os.WriteFile(path, make([]byte, 1<<20), 0o600))
	data, err := Read(path, 1)
	require.NoError(t, err)
	require.Len(t, data, 1<<20)
	require.NoError(t, os.Truncate(path, 1<<20+1))
	_, err = Read(path, 1)
	require.ErrorContains(t, err, "larger than 1 MiB")
}
