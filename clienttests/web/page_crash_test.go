package web

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
)

func TestPageShowsCrashedInstance(t *testing.T) {
	b := start(t, "-topic", "orders:6")
	b.act("groups/billing/lockstep")
	b.instance("a").service(2)
	b.instance("b").service(1)
	b.awaitStable("billing", 3)
	p := open(t, b.pageURL)
	p.awaitOwners("a#1", "a#2", "b")

	b.act("instances/a/crash")
	require.Equal(t, `["a","a"]`, b.get("groups/billing", `members.#(process_end=="crashed")#.client_id`))
	p.awaitText("Crashed")
	p.awaitOwners("b")
	p.hover(0.99, 0.25)
	p.awaitText("Owned by a#1", "Unread")
	p.screenshot("crash")
	p.visit("groups?name=billing", "Offsets", "a#1", "a#2", "Crashed")

	b.instance("a").service(2)
	b.awaitStable("billing", 3)
	require.Equal(t, "[]", b.get("groups/billing", "members.#.process_end"))
	p.visit("rebalances")
	p.awaitOwners("a#1", "a#2", "b")
	p.screenshot("crash-restart")
}

func TestStaticTakeoverEndsUnreadPeriod(t *testing.T) {
	b := start(t, "-topic", "orders:1")
	b.instance("a").service(1, kgo.InstanceID("pod-0"))
	b.awaitStable("billing", 1)
	b.act("instances/a/crash")
	restarted := b.instance("a")
	require.Equal(t, "[-1]", b.get("groups/billing/chart", "unread.#.to"))
	require.Equal(t, `["crashed"]`, b.get("groups/billing", "members.#.process_end"))

	restarted.service(1, kgo.InstanceID("pod-0"))
	b.produceOrders(1, 1)
	b.awaitNoLag("billing")
	end := b.get("groups/billing/chart", "unread.0.to")
	require.Contains(t, b.get("groups/billing/chart", "steps."+end+".text"), "replaced")
	require.Equal(t, "[]", b.get("groups/billing", "members.#.process_end"))
}
