// Package broker wires the components in its subpackages into a running cluster.
//
// It defines the request chain (chain.go) and the operations that span several components, such as
// stopping a broker or skipping time. ARCHITECTURE.md describes the components.
package broker
