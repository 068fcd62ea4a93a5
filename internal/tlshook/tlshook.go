// Package tlshook gives the command the TLS options that package fakekafka has no public API for.
package tlshook

import "github.com/fakekafka/fakekafka/internal/security/certs"

// Identities returns the fakekafka.Option that gives listeners, by name, their own certificates.
// Package fakekafka sets it.
var Identities func(map[string]certs.Identity) any

// KeepCA returns the fakekafka.Option that keeps the generated CA in a directory. Package fakekafka
// sets it.
var KeepCA func(dir string) any
