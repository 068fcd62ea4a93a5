// Package transport accepts connections, decodes their requests and encodes the responses.
//
// Each listener has one security policy, from package authn. A response takes its addresses from
// the listener of its connection; see [Request.BrokerAddr].
package transport
