package kgotest

// AtLeast1225 reports whether the tests are built with franz-go 1.22.5 or later.
var AtLeast1225 = atLeast1225
