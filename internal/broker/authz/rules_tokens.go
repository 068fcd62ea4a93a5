package authz

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/security/acl"
)

// createToken requires CreateTokens on the owner of a token for another principal (KIP-373).
func createToken(c *call) (protocol.Response, error) {
	c.Access = &transport.Access{TokenOwner: func(owner string) bool {
		return c.need(acl.Action{Operation: acl.CreateTokens, Type: acl.User, Name: owner})
	}}
	return c.next()
}

// hideTokens keeps the tokens that the principal owns, requested, may renew or may describe.
func hideTokens(c *call, resp *kmsg.DescribeDelegationTokenResponse) {
	resp.TokenDetails = slices.DeleteFunc(resp.TokenDetails, func(t kmsg.DescribeDelegationTokenResponseTokenDetail) bool {
		owner := t.PrincipalType + ":" + t.PrincipalName
		involved := []string{owner, t.TokenRequesterPrincipalType + ":" + t.TokenRequesterPrincipalName}
		for _, r := range t.Renewers {
			involved = append(involved, r.PrincipalType+":"+r.PrincipalName)
		}
		return !slices.Contains(involved, c.Principal) &&
			!c.may(acl.Action{Operation: acl.Describe, Type: acl.DelegationToken, Name: t.TokenID}) &&
			!c.may(acl.Action{Operation: acl.DescribeTokens, Type: acl.User, Name: owner})
	})
}
