package quota

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

func TestQuotaEntities(t *testing.T) {
	t.Parallel()
	name := func(s string) *string { return &s }
	user, client, ip := quotaPart{EntityUser, name("u")}, quotaPart{EntityClient, name("c")}, quotaPart{EntityIP, name("10.0.0.1")}
	for _, c := range []struct {
		what  string
		parts []quotaPart
		ops   []quotaOp
		ok    bool
	}{
		{"user and client", []quotaPart{user, client}, []quotaOp{{"producer_byte_rate", 1, false}}, true},
		{"the default user", []quotaPart{{EntityUser, nil}}, []quotaOp{{"controller_mutation_rate", 0.5, false}}, true},
		{"an address", []quotaPart{ip}, []quotaOp{{"connection_creation_rate", 3, false}}, true},
		{"removing a quota that is not set", []quotaPart{user}, []quotaOp{{"producer_byte_rate", 0, true}}, true},
		{"no entity", nil, nil, false},
		{"an unknown type", []quotaPart{{"group", name("g")}}, nil, false},
		{"a duplicate type, whose last entry applies", []quotaPart{{EntityUser, name("")}, user}, nil, true},
		{"removing an unknown key", []quotaPart{user}, []quotaOp{{"nope", 0, true}}, true},
		{"an empty name", []quotaPart{{EntityUser, name("")}}, nil, false},
		{"an address with a user", []quotaPart{ip, user}, nil, false},
		{"an invalid address", []quotaPart{{EntityIP, name("no such host!")}}, nil, false},
		{"an unknown key", []quotaPart{user}, []quotaOp{{"nope", 1, false}}, false},
		{"an address quota for a user", []quotaPart{user}, []quotaOp{{"connection_creation_rate", 1, false}}, false},
		{"a user quota for an address", []quotaPart{ip}, []quotaOp{{"producer_byte_rate", 1, false}}, false},
		{"zero", []quotaPart{user}, []quotaOp{{"producer_byte_rate", 0, false}}, false},
		{"not a number", []quotaPart{user}, []quotaOp{{"producer_byte_rate", math.NaN(), false}, {"request_percentage", math.NaN(), false}}, true},
		{"a fraction of bytes", []quotaPart{user}, []quotaOp{{"producer_byte_rate", 1.5, false}}, false},
		{"a duplicate key", []quotaPart{user}, []quotaOp{{"producer_byte_rate", 1, false}, {"producer_byte_rate", 2, false}}, false},
	} {
		e, err := newQuotaEntity(c.parts)
		if err == nil {
			err = e.check(c.ops)
		}
		require.Equal(t, c.ok, err == nil, "%s: %v", c.what, err)
		if !c.ok {
			require.Equal(t, wire.InvalidRequest, err.Code, c.what)
		}
	}
}

func TestQuotaFilters(t *testing.T) {
	t.Parallel()
	name := func(s string) *string { return &s }
	var q quotas
	set := func(parts ...quotaPart) string {
		e, err := newQuotaEntity(parts)
		require.Nil(t, err)
		q.alter(e, []quotaOp{{"producer_byte_rate", 1, false}})
		q.commit()
		return e.key()
	}
	u := set(quotaPart{EntityUser, name("u")})
	byDefault := set(quotaPart{EntityUser, nil})
	both := set(quotaPart{EntityUser, name("u")}, quotaPart{EntityClient, name("c")})
	find := func(strict bool, ms ...quotaMatch) []string {
		require.Nil(t, checkQuotaFilter(ms))
		keys := []string{}
		for _, e := range q.find(ms, strict) {
			keys = append(keys, e.key())
		}
		return keys
	}
	require.ElementsMatch(t, []string{u, byDefault, both}, find(false))
	require.Empty(t, find(true))
	require.ElementsMatch(t, []string{u, both}, find(false, quotaMatch{EntityUser, matchExact, name("u")}))
	require.ElementsMatch(t, []string{u}, find(true, quotaMatch{EntityUser, matchExact, name("u")}))
	require.ElementsMatch(t, []string{byDefault}, find(false, quotaMatch{EntityUser, matchNone, nil}))
	require.ElementsMatch(t, []string{u, byDefault, both}, find(false, quotaMatch{EntityUser, matchAny, nil}), "the default entity matches too")
	require.ElementsMatch(t, []string{both}, find(false, quotaMatch{EntityUser, matchAny, nil}, quotaMatch{EntityClient, matchAny, nil}))
	for what, ms := range map[string][]quotaMatch{
		"no type":               {{"", matchAny, nil}},
		"a duplicate type":      {{EntityUser, matchAny, nil}, {EntityUser, matchAny, nil}},
		"exact without name":    {{EntityUser, matchExact, nil}},
		"any with a name":       {{EntityUser, matchAny, name("u")}},
		"an unknown match type": {{EntityUser, 7, nil}},
		"an address and a user": {{EntityUser, matchAny, nil}, {EntityIP, matchAny, nil}},
	} {
		require.Equal(t, wire.InvalidRequest, checkQuotaFilter(ms).Code, what)
	}
	require.Equal(t, wire.UnsupportedVersion, checkQuotaFilter([]quotaMatch{{"group", matchAny, nil}}).Code)
}

func TestWholeNumberCheck(t *testing.T) {
	t.Parallel()
	for v, want := range map[float64]bool{1000: true, 1000.0000001: true, 999.9999999: false, 0.5: false, 1e18: true, 1e19: false, math.Inf(1): false, 1 << 63: true} {
		require.Equal(t, want, whole(v), "%v", v)
	}
}
