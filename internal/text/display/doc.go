// Package display formats names that clients and tests choose, so that messages stay short and on
// one line.
package display
