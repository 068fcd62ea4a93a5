//go:build faketime && unix

package watchdog

import "syscall"

// exitWith prints an error and ends the program.
func exitWith(text string) {
	fd, _ := syscall.Dup(syscall.Stderr) // a write to descriptor 2 would get a header
	writeAll(fd, []byte("fakekafka: "+text+"\n"))
	syscall.Exit(2)
}

// writeAll discards what it cannot write, because there is no other place to report that.
func writeAll(fd int, data []byte) {
	for len(data) > 0 {
		switch n, err := syscall.Write(fd, data); err {
		case nil:
			data = data[n:]
		case syscall.EINTR, syscall.EAGAIN:
		default:
			return
		}
	}
}
