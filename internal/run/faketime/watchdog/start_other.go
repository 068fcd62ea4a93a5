//go:build faketime && unix && (!linux || nonlinux)

package watchdog

// Other systems can deliver loopback traffic after the clock has moved on. For Windows, Go's runtime
// does not compile with the tag.
func init() {
	exitWith("the build tag faketime needs Linux; remove the tag, or run the tests in a Linux container")
}
