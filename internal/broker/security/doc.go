// Package security authenticates clients and serves the APIs for credentials.
package security
