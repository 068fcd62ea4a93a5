// Package neighbors is a large suite of correct tests. The step "neighbors" of .ci/soak runs it in
// four programs at once, to check that no test affects another.
package neighbors
