package security

import (
	"encoding/base64"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/security/sasl"
)

// The example of RFC 7677, section 3: user "user", password "pencil", SCRAM-SHA-256.
func TestScramKeys(t *testing.T) {
	t.Parallel()
	salted := []byte{
		0xc4, 0xa4, 0x95, 0x10, 0x32, 0x3a, 0xb4, 0xf9, 0x52, 0xca, 0xc1, 0xfa, 0x99, 0x44, 0x19, 0x39,
		0xe7, 0x8e, 0xa7, 0x4d, 0x6b, 0xe8, 0x1d, 0xdf, 0x70, 0x96, 0xe8, 0x75, 0x13, 0xdc, 0x61, 0x5d,
	}
	c := sasl.NewCredential("user", sasl.SHA256, 4096, []byte("salt"), salted)
	require.Equal(t, "WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY=", base64.StdEncoding.EncodeToString(c.StoredKey))
	require.Equal(t, "wfPLwcE6nTWhTAmQ7tl2KeoiWGPlZqQxSrmfPwDl2dU=", base64.StdEncoding.EncodeToString(c.ServerKey))
}

func TestScramChangesForOneUser(t *testing.T) {
	t.Parallel()
	s := scramCredentials{new(sasl.Users)}
	s.Put(sasl.Credential{User: "alice", Hash: sasl.SHA256, Iterations: 4096})
	up := func(mechanism int8, iterations int32) kmsg.AlterUserSCRAMCredentialsRequestUpsertion {
		u := kmsg.NewAlterUserSCRAMCredentialsRequestUpsertion()
		u.Name, u.Mechanism, u.Iterations, u.SaltedPassword = "alice", mechanism, iterations, []byte("x")
		return u
	}
	empty := func(mechanism int8) kmsg.AlterUserSCRAMCredentialsRequestUpsertion {
		u := up(mechanism, 4096)
		u.SaltedPassword = nil
		return u
	}
	del := func(mechanism int8) kmsg.AlterUserSCRAMCredentialsRequestDeletion {
		d := kmsg.NewAlterUserSCRAMCredentialsRequestDeletion()
		d.Name, d.Mechanism = "alice", mechanism
		return d
	}
	type ups = []kmsg.AlterUserSCRAMCredentialsRequestUpsertion
	type dels = []kmsg.AlterUserSCRAMCredentialsRequestDeletion
	for _, c := range []struct {
		what string
		ups  ups
		dels dels
		want wire.Code
	}{
		{"one change", ups{up(1, 4096)}, nil, wire.None},
		{"two valid changes", ups{up(1, 4096), up(2, 4096)}, nil, wire.DuplicateResource},
		{"valid, then invalid", ups{up(1, 4096), up(1, 1)}, nil, wire.DuplicateResource},
		{"invalid, then valid", ups{up(1, 1), up(1, 4096)}, nil, wire.UnacceptableCredential},
		{"deleted and set", ups{up(1, 4096)}, dels{del(1)}, wire.DuplicateResource},
		{"a missing credential deleted, and another set", ups{up(1, 4096)}, dels{del(2)}, wire.ResourceNotFound},
		{"an empty password", ups{empty(1)}, nil, wire.UnknownServerError},
		{"an empty password twice", ups{empty(1), empty(1)}, nil, wire.DuplicateResource},
		{"an unknown mechanism, then a valid one", nil, dels{del(9), del(1)}, wire.UnsupportedSASLMechanism},
	} {
		req := kmsg.NewPtrAlterUserSCRAMCredentialsRequest()
		req.Upsertions, req.Deletions = c.ups, c.dels
		code := wire.None
		if err := s.check(req)["alice"]; err != nil {
			code = err.Code
		}
		require.Equal(t, c.want, code, c.what)
	}
}
