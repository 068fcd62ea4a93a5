// Package services measures package servicetest. Each folder has a correct service, its test, and
// one-line bugs in testdata/bugs.json. A model wrote the services and the bugs without sight of
// servicetest.
package services
