//go:build warn

package main

import _ "github.com/fakekafka/fakekafka/internal/run/faketime" // its init function prints the warnings
