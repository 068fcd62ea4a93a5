// Package transport accepts connections, decodes their requests and encodes the responses.
package transport
