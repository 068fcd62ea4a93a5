// Package services measures package servicetest. Each folder has a correct service, its test, and
// small bugs in testdata/bugs.json. A model wrote the services and the bugs without sight of
// servicetest. Those of enricher and archiver are rebuilt from public reports.
package services
