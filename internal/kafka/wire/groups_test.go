package wire

import (
	"reflect"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// setGroup stores "g" in v, which is a group ID, a list of them, or a struct with such fields. It
// reports whether it found a field to set.
func setGroup(v reflect.Value) (found bool) {
	switch v.Kind() {
	case reflect.String:
		v.SetString("g")
		return true
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		return setGroup(v.Elem())
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		return setGroup(v.Index(0))
	}
	for _, name := range []string{"Group", "Groups", "GroupID", "GroupIDs", "CoordinatorKey", "CoordinatorKeys"} {
		if field := v.FieldByName(name); field.IsValid() {
			found = setGroup(field)
		}
	}
	return found
}

// The expected values follow from the fields that kmsg encodes in each version.
func TestGroupOfEveryRequest(t *testing.T) {
	t.Parallel()
	// These are always rejected.
	unserved := []Key{StreamsGroupTopologyDescriptionUpdate,
		InitializeShareGroupState, ReadShareGroupState, WriteShareGroupState, DeleteShareGroupState, ReadShareGroupStateSummary}
	for _, key := range Keys() {
		lo, hi, ok := Advertised(key)
		for version := lo; ok && version <= hi && !slices.Contains(unserved, key); version++ {
			sent, req := kmsg.RequestForKey(int16(key)), kmsg.RequestForKey(int16(key))
			sent.SetVersion(version)
			req.SetVersion(version)
			var want []string
			if setGroup(reflect.ValueOf(sent).Elem()) {
				want = []string{"g"}
			}
			require.NoError(t, req.ReadFrom(sent.AppendTo(nil)))
			require.Equal(t, want, GroupsOf(req), "%v v%d", key, version)
			require.Equal(t, want != nil, GroupOf(req) == "g", "%v v%d", key, version)
			require.Equal(t, want != nil, NamesGroups(key), key)
		}
	}
	require.Empty(t, GroupOf(&kmsg.DeleteGroupsRequest{Groups: []string{"a", "b"}}))
	require.Empty(t, GroupsOf(&kmsg.FindCoordinatorRequest{CoordinatorType: 1, CoordinatorKey: "transactional-id"}))
	require.False(t, NamesGroups(-1))
}
