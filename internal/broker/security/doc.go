// Package security authenticates clients, authorizes their requests and serves the APIs for
// credentials and ACLs.
package security
