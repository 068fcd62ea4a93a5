package journal

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

func TestClientsAreBounded(t *testing.T) {
	var cs Clients
	steady := ClientKey{Name: "steady"}
	for code := range 100 {
		cs.Connect(steady).NoteError(ClientError{Code: wire.Code(code)})
	}
	for i := range 3 * maxDisconnected {
		c := cs.Connect(ClientKey{Name: fmt.Sprint(i)})
		c.NoteError(ClientError{Code: wire.InvalidRequest})
		cs.Disconnect(c)
	}
	require.Len(t, cs.byKey, maxDisconnected+1)
	require.Len(t, cs.Errors("")[steady], maxClientErrors)
}

func TestLibraryOfAMixedProcessIsUnknown(t *testing.T) {
	var cs Clients
	first, second := &clientprofile.Libraries[0], &clientprofile.Libraries[1]
	c := cs.Connect(ClientKey{Name: "a", Scope: "scope1-"})
	c.NoteLibrary(first)
	cs.Connect(ClientKey{Name: "a", Scope: "scope2-"}).NoteLibrary(second)
	require.Same(t, first, cs.Library("scope1-g", "a"))
	c.NoteLibrary(second)
	require.Nil(t, cs.Library("scope1-g", "a"))
}
