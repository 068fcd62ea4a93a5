package fakekafka_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// startWithDelegationTokens starts a cluster with an authorizer, and returns the connections of a
// super user and of alice, who has no ACLs.
func startWithDelegationTokens(t *testing.T) (k *fakekafka.Cluster, admin, alice *raw) {
	k = fakekafka.Start(t, fakekafka.Config("delegation.token.secret.key", "secret"),
		fakekafka.User("admin", password), fakekafka.User("alice", password), fakekafka.SuperUsers("admin"))
	admin, alice = dialRaw(t, k, "admin"), dialRaw(t, k, "alice")
	require.Zero(t, admin.login("admin", password))
	require.Zero(t, alice.login("alice", password))
	return k, admin, alice
}

// createToken requests a delegation token for the user owner.
func (r *raw) createToken(owner string) (id string, code fakekafka.ErrorCode) {
	req := kmsg.NewPtrCreateDelegationTokenRequest()
	req.Version, req.OwnerPrincipalType, req.OwnerPrincipalName = 3, new("User"), &owner
	resp := r.Do(req).(*kmsg.CreateDelegationTokenResponse)
	return resp.TokenID, fakekafka.ErrorCode(resp.ErrorCode)
}

// visibleTokens returns the IDs of the delegation tokens that the connection's user may describe.
func (r *raw) visibleTokens() (ids []string) {
	resp := r.Do(&kmsg.DescribeDelegationTokenRequest{Version: 3}).(*kmsg.DescribeDelegationTokenResponse)
	require.Zero(r.t, resp.ErrorCode)
	for _, token := range resp.TokenDetails {
		ids = append(ids, token.TokenID)
	}
	return ids
}

func TestOnUserSelectsTokenOwners(t *testing.T) {
	t.Parallel()
	const denied = fakekafka.DelegationTokenAuthorizationFailed
	for principal, want := range map[string]struct{ bob, carol fakekafka.ErrorCode }{
		"bob":      {carol: denied},
		"User:bob": {carol: denied},
		"carol":    {bob: denied},
		"*":        {},
	} {
		t.Run(principal, func(t *testing.T) {
			t.Parallel()
			k, _, alice := startWithDelegationTokens(t)
			k.CreateACLs(fakekafka.Allow("alice", fakekafka.OpCreateTokens, fakekafka.OnUser(principal)))
			_, code := alice.createToken("bob")
			require.Equal(t, want.bob, code)
			_, code = alice.createToken("carol")
			require.Equal(t, want.carol, code)
		})
	}
}

func TestOnDelegationTokenSelectsOneToken(t *testing.T) {
	t.Parallel()
	k, admin, alice := startWithDelegationTokens(t)
	allowed, code := admin.createToken("bob")
	require.Zero(t, code)
	_, code = admin.createToken("bob")
	require.Zero(t, code)
	require.Empty(t, alice.visibleTokens())

	k.CreateACLs(fakekafka.Allow("alice", fakekafka.OpDescribe, fakekafka.OnDelegationToken(allowed)))
	require.Equal(t, []string{allowed}, alice.visibleTokens())
}
