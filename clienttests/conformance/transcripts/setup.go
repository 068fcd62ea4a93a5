package main

import (
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

var freshRE = regexp.MustCompile(`\$(\{)?((?:group|topic|txn)[0-9]*)\b`)

// freshNames binds each placeholder of a group, topic or transactional ID to a name that no earlier
// run has used. It returns the groups' placeholders.
func (r *runner) freshNames() (groups []string) {
	for _, m := range freshRE.FindAllStringSubmatch(string(r.sc.raw), -1) {
		name := "$" + m[2]
		if _, ok := r.env.Values[name]; ok || strings.HasSuffix(m[2], "_id") {
			continue
		}
		kind := strings.TrimRight(m[2], "0123456789")
		r.env.Values[name] = fmt.Sprintf("%s-%s-%s", kind, r.runID, m[2])
		if kind == "group" {
			groups = append(groups, name)
		}
	}
	return groups
}

func randHex(n int) string {
	b := make([]byte, n)
	rand.Read(b)
	return hex.EncodeToString(b)
}

// setUp prepares the first step. It creates the topics, builds the blobs, and waits for the
// coordinators of all groups and transactional IDs.
func (r *runner) setUp(groups []string) error {
	if err := r.createTopics(); err != nil {
		return fmt.Errorf("setup: %w", err)
	}
	if len(r.sc.Needs) == 0 {
		// The scenario was recorded beside others, which had created the internal topics.
		if err := errors.Join(r.awaitGroupCoordinator("setup"), r.awaitTxnCoordinator("setup")); err != nil {
			return fmt.Errorf("setup: %w", err)
		}
	}
	if err := r.blobs(); err != nil {
		return err
	}
	for _, n := range groups {
		if err := r.awaitGroupCoordinator(r.env.Values[n]); err != nil {
			return fmt.Errorf("setup of %s (the player asks FindCoordinator v4, then DescribeGroups v5 until it answers without error): %w", n, err)
		}
	}
	for n, v := range r.env.Values {
		if strings.HasPrefix(n, "$txn") && v != "" {
			if err := r.awaitTxnCoordinator(v); err != nil {
				return fmt.Errorf("setup of %s (the player asks FindCoordinator v4, then DescribeTransactions v0 until it answers twice): %w", n, err)
			}
		}
	}
	return nil
}

// blobs builds the scenario's byte values, in the order of their names.
func (r *runner) blobs() error {
	for _, n := range slices.Sorted(maps.Keys(r.sc.Blobs)) {
		j, err := r.expand(r.sc.Blobs[n])
		if err != nil {
			return err
		}
		b, err := makeBlob(j)
		if err != nil {
			return fmt.Errorf("blob %s: %w", n, err)
		}
		r.env.Values[n] = bytesToText(b)
	}
	return nil
}
