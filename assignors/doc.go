// Package assignors computes the same partition assignments as Apache Kafka 4.3.1.
//
// This API is not stable, apart from the names that the docs or package fakekafka expose.
//
// [Predict] returns the assignment that a group will get, and [Explain] gives the reasons:
//
//	group := assignors.NewGroup(map[string]int32{"orders": 3}, "c1", "c2")
//	p, err := assignors.Predict(assignors.NewRange(), group)
//	fmt.Print(p) // c1: orders[0 1], c2: orders[2]
//	p, err = assignors.Predict(assignors.NewRange(), p.After().Join("c3"))
//
// # The assignors
//
// The leader of a classic group runs [NewRange], [NewRoundRobin], [NewSticky] (KIP-54) or
// [NewCooperativeSticky] (KIP-429). Range and roundrobin order static members (KIP-345) first.
// Range and the sticky assignors are rack-aware (KIP-881). [DecodeSubscription], [DecodeAssignment]
// and their counterparts implement the classic consumer protocol.
//
// The coordinator of a KIP-848 group runs [NewUniform] or [NewServerRange], which [ServerSide]
// adapts for Predict. A custom assignor implements [ServerAssignor], and [Checked] validates its
// results.
//
// # Invariants
//
// The built-in assignors give each partition of a subscribed topic to exactly one of the topic's
// subscribers. The only exception is a partition that cooperative-sticky withholds for a round.
//
// They are stateless and deterministic, and do not modify their input. Where Kafka depends on hash
// order, they sort members by ID, topics by ID (server) or name (client), and partitions by number.
// The result is one that Kafka could produce. [OrderedServerAssignor] lets the caller choose the
// order. Strings compare by UTF-16 code unit, as in Java.
//
// # Intended differences from Kafka
//
// The sticky assignors never give partitions to a member without topics, or to one that has
// unsubscribed from the topic. They ignore a claim (a partition that a member reports as its own)
// if the partition does not exist, and count a claim once if the member lists it twice. Kafka's
// assignors can fail or misassign in these cases.
//
// When members have different subscriptions, Kafka's sticky assignors can loop forever while they
// try to keep two members from swapping partitions. This package detects the cycle and balances
// again with swaps allowed.
//
// When members have different subscriptions and a partition is in the previous targets of two of
// them, uniform gives it to one. Kafka leaves it with both.
package assignors
