// Package programs tests fakekafka.Build with real clients and the real go command.
//
// Its folders are ordinary services, which were written without fakekafka's docs. They get their
// address from a variable, a flag and a file. tools/modules/install runs setup's tests on them.
package programs
