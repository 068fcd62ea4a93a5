// Package wholeservice tests package servicetest with services that are correct but unusual, and with
// the bug that each subtest exists for.
package wholeservice
