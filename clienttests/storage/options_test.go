//go:build long || e2e

package storage

import (
	"bytes"
	"log/slog"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// These tests check that a client's change is stored whatever the options are. Each start gets a
// copy of the previous directory, as after a kill.

func TestClientACLChangesOutliveOptions(t *testing.T) {
	t.Parallel()
	given := fakekafka.Allow("User:a", fakekafka.OpRead, fakekafka.OnTopic("t"))
	same := kadm.NewACLs().Allow("User:a").AllowHosts("*").Topics("t").Operations(kadm.OpRead).ResourcePatternType(kadm.ACLPatternLiteral)
	var k *fakekafka.Cluster
	var log bytes.Buffer
	dir := t.TempDir()
	restart := func(acls ...fakekafka.ACL) []fakekafka.ACL {
		if dir = snapshot(t, dir); k != nil {
			k.Close()
		}
		k = start(t, dir, fakekafka.SuperUsers("User:ANONYMOUS"), fakekafka.ACLs(acls...), fakekafka.Logger(slog.New(slog.NewTextHandler(&log, nil))))
		return k.ACLs()
	}
	create := func() {
		require.NoError(t, must(kadm.NewClient(connect(t, k.Bootstrap())).CreateACLs(bounded(t), same))[0].Err)
	}
	remove := func() {
		require.Len(t, must(kadm.NewClient(connect(t, k.Bootstrap())).DeleteACLs(bounded(t), same))[0].Deleted, 1)
	}

	require.Len(t, restart(given), 1)
	require.Empty(t, restart(), "an option's ACL was stored")
	create()
	remove()
	require.Len(t, restart(given), 1, "a deletion hides an option that was added later")
	remove()
	require.Empty(t, restart(given), "a deleted ACL has returned")
	require.Empty(t, restart())
	require.Empty(t, restart(given), "a start without the option forgot the deletion")
	create()
	require.Len(t, restart(), 1)
	remove()

	require.Len(t, restart(given), 1)
	create()
	require.Len(t, restart(), 1, "an ACL that an option also gave was not stored")
	k.Close()
	require.Contains(t, log.String(), "the ACL from the options stays deleted")
}

func TestDeletedCredentialOfConfiguredUserStaysDeleted(t *testing.T) {
	t.Parallel()
	var k *fakekafka.Cluster
	var admin *kadm.Client
	dir, bob := t.TempDir(), fakekafka.User("bob", "secret")
	restart := func(opts ...fakekafka.Option) (mechanisms []kadm.ScramMechanism) {
		dir = snapshot(t, dir)
		k = start(t, dir, append(opts, fakekafka.User("admin", "secret"))...)
		admin = kadm.NewClient(login(t, k, "admin"))
		for _, c := range must(admin.DescribeUserSCRAMs(bounded(t)))["bob"].CredInfos {
			mechanisms = append(mechanisms, c.Mechanism)
		}
		return mechanisms
	}
	both, only512 := []kadm.ScramMechanism{kadm.ScramSha256, kadm.ScramSha512}, []kadm.ScramMechanism{kadm.ScramSha512}

	require.Equal(t, both, restart(bob))
	k.User("bob").Revoke() // passwords that the test sets or revokes are not stored
	require.Equal(t, both, restart(bob))
	require.NoError(t, must(admin.AlterUserSCRAMs(bounded(t), []kadm.DeleteSCRAM{{User: "bob", Mechanism: kadm.ScramSha256}}, nil)).Error())
	require.Equal(t, only512, restart(bob))
	require.Empty(t, restart())
	k.Close()
	require.Equal(t, only512, restart(bob))
	upsert := []kadm.UpsertSCRAM{{User: "bob", Mechanism: kadm.ScramSha256, Iterations: 4096, Password: "secret"}}
	require.NoError(t, must(admin.AlterUserSCRAMs(bounded(t), nil, upsert)).Error())
	require.Equal(t, both, restart(bob))
}

func TestDynamicConfigEqualToOptionIsStored(t *testing.T) {
	t.Parallel()
	const name = "min.insync.replicas" // the one config that the cluster copies from static to dynamic
	var k *fakekafka.Cluster
	var admin *kadm.Client
	dir := t.TempDir()
	restart := func(static string) string {
		if k != nil {
			k.Close()
		}
		k = start(t, dir, fakekafka.Config(name, static), fakekafka.Topic("t", 1))
		admin = kadm.NewClient(connect(t, k.Bootstrap()))
		for _, c := range must(admin.DescribeTopicConfigs(bounded(t), "t"))[0].Configs {
			if c.Key == name {
				return c.MaybeValue()
			}
		}
		return ""
	}
	set := func(name, value string) {
		require.NoError(t, must(admin.AlterBrokerConfigs(bounded(t), []kadm.AlterConfig{{Name: name, Value: kmsg.StringPtr(value)}}))[0].Err)
	}

	require.Equal(t, "3", restart("3"))
	set("max.connections", "500")
	require.Equal(t, "2", restart("2"), "the option was stored")
	set(name, "2")
	for _, static := range []string{"1", "2", "1"} {
		require.Equal(t, "2", restart(static), "with the option %s", static)
	}
}

// A start without the authorizer, the users and the token key, as an older release, keeps everything.
func TestStartWithOtherOptionsLosesNothing(t *testing.T) {
	t.Parallel()
	dir := snapshot(t, "testdata/v1")
	start(t, dir, fakekafka.Brokers(2), fakekafka.ManualClock(fixtureStart), fakekafka.Version("3.6")).Close()
	checkEverything(t, dir)
}
