package ports

import (
	"fmt"
	"math/rand/v2"
	"os"
	"runtime"
	"strings"
	"sync"
)

// dynamicRange returns the first and the last port that the system gives out.
var dynamicRange = sync.OnceValues(func() (first, last uint16) {
	if _, err := fmt.Sscan(linuxSetting("ip_local_port_range"), &first, &last); err != nil {
		return 49152, 65535 // RFC 6335
	}
	return first, last
})

// linuxSetting returns a setting of net.ipv4, or "".
func linuxSetting(name string) string {
	if runtime.GOOS != "linux" {
		return ""
	}
	text, _ := os.ReadFile("/proc/sys/net/ipv4/" + name)
	return string(text)
}

func dynamicPorts() []int32 {
	first, last := dynamicRange()
	return candidates(int32(first), int32(last), linuxSetting("ip_local_reserved_ports"))
}

// candidates returns the ports of a range, except those in a list such as "8080,9000-9100". Their order
// is random, so that a program does not follow another one onto the ports that it has just closed.
// The ports with the parity of first come last, because Linux prefers them for outgoing connections.
func candidates(first, last int32, reserved string) []int32 {
	isReserved := make([]bool, 1<<16)
	for item := range strings.SplitSeq(reserved, ",") {
		var from, to uint16
		_, _ = fmt.Sscanf(item, "%d-%d", &from, &to) // a single port leaves to at 0
		for port := int(from); port <= int(max(from, to)); port++ {
			isReserved[port] = true
		}
	}
	all := []int32{}
	for _, start := range []int32{first + 1, first} {
		var half []int32
		for port := start; port <= last; port += 2 {
			if !isReserved[port] {
				half = append(half, port)
			}
		}
		rand.Shuffle(len(half), func(i, j int) { half[i], half[j] = half[j], half[i] })
		all = append(all, half...)
	}
	return all
}
