// Package assignors computes the same partition assignments as Apache Kafka 4.3.1.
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
// The leader of a classic group runs [NewRange], [NewRoundRobin], [NewSticky] or
// [NewCooperativeSticky]. The coordinator of a KIP-848 group runs [NewUniform] or
// [NewServerRange], which [ServerSide] adapts for Predict. A custom assignor implements
// [ServerAssignor], and [Checked] validates its results. [DecodeSubscription], [DecodeAssignment]
// and their counterparts implement the classic consumer protocol.
//
// All assignors are stateless and deterministic. Where Kafka depends on hash order, they sort
// members by ID, topics by ID (server) or name (client), and partitions by number. The result is
// one that Kafka could produce. [OrderedServerAssignor] lets the caller choose the order. Strings
// compare by UTF-16 code unit, as in Java.
//
// # Intended differences from Kafka
//
// The sticky assignors never give partitions to a member without topics, or to one that has
// unsubscribed from the topic. They drop claims on partitions that do not exist, and they honor a
// duplicate claim. Kafka's can fail or misassign in these cases.
//
// With mixed subscriptions, Kafka's sticky assignors can loop forever while they avoid swaps.
// These detect the cycle and restart without swap avoidance.
//
// With mixed subscriptions, uniform gives a partition from two previous targets to one member.
// Kafka leaves it with both.
package assignors
