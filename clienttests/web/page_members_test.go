package web

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
)

func TestMemberTableAgreesWithTheChart(t *testing.T) {
	b := start(t, "-topic", "orders:2")
	session := kgo.SessionTimeout(30 * time.Minute)
	dialer, kill := killableDialer(t)
	// Workers at default settings share a client ID, so a name does not identify a row.
	b.consume("billing", "worker", session, dialer)
	b.awaitStable("billing", 1)
	killed := b.get("groups/billing", "members.0.id")
	b.consume("billing", "worker", session)
	b.awaitStable("billing", 2)
	healthy := b.get("groups/billing", `members.#(id!="`+killed+`").id`)
	p := open(t, b.pageURL)
	awaitState := func(member, state string) {
		t.Helper()
		p.await(`document.querySelector('code[title=%s]')?.closest("tr").querySelector(".badge").textContent === %q`, quote(member), state)
	}
	p.awaitOwners("worker", "worker (2)")
	awaitState(killed, "Joined")

	kill()
	b.post("clock/fast-forward", `{"duration":"1m"}`)
	p.awaitOwners("worker (2)")
	awaitState(killed, "Disconnected")
	awaitState(healthy, "Joined")
	require.Equal(t, 1, eval[int](p, `document.querySelectorAll("td [title^=Pause]").length`))
	p.screenshot("disconnected")
	p.visit("groups?name=billing", "Offsets")
	awaitState(killed, "Disconnected")
	awaitState(healthy, "Joined")
	require.Empty(t, b.get("groups/billing", "disconnected"), "the public response has no new field")
}

func TestPauseOfASharedClientIDSaysWhatItBlocks(t *testing.T) {
	b := start(t, "-topic", "orders:2")
	for i := range 2 {
		b.consume("billing", "worker")
		b.awaitStable("billing", i+1)
	}
	b.consume("audit", "worker")
	b.awaitStable("audit", 1)
	p := open(t, b.pageURL)

	p.visit("groups?name=audit", "Offsets")
	p.click("Pause worker")
	p.awaitText("also in these groups: billing")
	p.cancel()
	require.Equal(t, "[]", b.get("cluster", "paused_clients"))

	p.visit("groups?name=billing", "Offsets", "orders 1")
	p.click("Pause worker")
	p.awaitText("blocks only this member's heartbeats")
	p.confirm()
	p.await(`[...document.querySelectorAll("td .badge")].filter((e) => e.textContent === "Paused").length === 1`)
	b.post("clock/fast-forward", `{"duration":"1m"}`)
	b.awaitStable("billing", 1)
	b.awaitStable("audit", 1)
	p.awaitText("A client with the ID worker is paused")
	p.click("Resume worker")
	b.awaitStable("billing", 2)
}
