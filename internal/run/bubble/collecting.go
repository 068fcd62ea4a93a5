package bubble

import (
	"strconv"
	"strings"
)

// The runtime takes a goroutine out of its bubble while it starts or assists a garbage collection. A dump
// then shows it without a bubble. This file finds such goroutines by their creators.

// origin says where a goroutine without a bubble was created.
type origin int

const (
	elsewhere     origin = iota
	unknownOrigin        // its creator has ended
	inBubble
)

// collectingIn reports whether a dump has a goroutine that the runtime has taken out of the bubble
// of self. It returns unknownOrigin if the dump has one that may belong to any bubble, or to none.
func collectingIn(self goroutine, all []goroutine) (found origin) {
	var byID map[uint64]goroutine
	for _, g := range all {
		if !g.mayCollect() {
			continue
		}
		if byID == nil {
			byID = make(map[uint64]goroutine, len(all))
			for _, other := range all {
				byID[other.id] = other
			}
			byID[self.id] = self // a dump omits the goroutine that takes it
		}
		found = max(found, g.originIn(self.bubble, byID))
	}
	return found
}

// mayCollect reports whether g has no bubble, and a state that it can have during a garbage collection.
func (g goroutine) mayCollect() bool {
	return g.bubble == 0 && g.wait() == busy && g.state != "sleep" && g.state != "sync.Cond.Wait"
}

// originIn follows the creators of g until one shows where it belongs. A goroutine inherits its bubble.
func (g goroutine) originIn(id ID, byID map[uint64]goroutine) origin {
	for g.mayCollect() {
		creatorID, hasCreator := g.creator()
		if !hasCreator {
			return elsewhere
		}
		creator, isRunning := byID[creatorID]
		if !isRunning {
			return unknownOrigin
		}
		g = creator
	}
	if g.bubble == id {
		return inBubble
	}
	return elsewhere
}

// creator returns the ID of the goroutine that has started g.
func (g goroutine) creator() (id uint64, ok bool) {
	_, created, _ := strings.Cut(g.stack, "\n"+createdBy)
	line, _, _ := strings.Cut(created, "\n")
	_, number, _ := strings.Cut(line, " in goroutine ")
	id, err := strconv.ParseUint(number, 10, 64)
	return id, err == nil
}
