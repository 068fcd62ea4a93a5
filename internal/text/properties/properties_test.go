package properties

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// The expected values are those of java.util.Properties.
func TestPropertiesAsInJava(t *testing.T) {
	for text, want := range map[string][]Property{
		"==========\na=3":             {{"", "========="}, {"a", "3"}},
		"a=b\u00a0c":                  {{"a", "b\u00a0c"}},
		"a=1,\\\r\n  2\r\nb=3":        {{"a", "1,2"}, {"b", "3"}},
		":::\n-----\n":                {{"", "::"}, {"-----", ""}},
		"a 1\nb\t:\t2\nc = = 3\nd\n":  {{"a", "1"}, {"b", "2"}, {"c", "= 3"}, {"d", ""}},
		"# a=1 \\\nb=2\n  ! c=3":      {{"b", "2"}},
		"a=1,\\\n  #2,\\\n\nb=3":      {{"a", "1,#2,"}, {"b", "3"}},
		"a=C:\\\\\nb=C:\\data\\":      {{"a", `C:\`}, {"b", "C:data"}},
		"long\\\n name\\=\\ x=1 # no": {{"longname= x", "1 # no"}},
		`a=\ud83d\ude00\u00fc\n\q`:    {{"a", "😀ü\nq"}},
	} {
		got, err := Parse(text)
		require.NoError(t, err)
		require.Equal(t, want, got, text)
	}
	_, err := Parse("a=1\nb=C:\\users")
	require.ErrorContains(t, err, "Line 2")
}
