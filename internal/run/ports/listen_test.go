package ports

import (
	"net"
	"os"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

// system imitates a kernel that offers the lowest free port from 1 to last.
type system struct {
	last       int32
	open, held map[int32]bool
	binds      int
	history    history
}

func newSystem(last int32) *system {
	return &system{last: last, open: map[int32]bool{}, held: map[int32]bool{}, history: history{fresh: candidates(1, last, "")}}
}

type socket struct {
	net.Listener
	s    *system
	port int32
}

func (l socket) Addr() net.Addr { return &net.TCPAddr{Port: int(l.port)} }
func (l socket) Close() error   { delete(l.s.open, l.port); return nil }

func (s *system) listen(port int32, exclusive bool) (net.Listener, error) {
	s.binds++
	for p := int32(1); port == 0 && p <= s.last; p++ {
		if !s.open[p] && !s.held[p] {
			port = p
		}
	}
	if port == 0 || s.open[port] || (exclusive && s.held[port]) {
		return nil, syscall.EADDRINUSE
	}
	s.open[port] = true
	return socket{s: s, port: port}, nil
}

// use opens and closes n listeners, and returns their ports.
func (s *system) use(t *testing.T, n int) (ports []int32) {
	for range n {
		l, err := choose(&s.history, s.listen)
		require.NoError(t, err)
		ports = append(ports, portOf(l))
		l.Close()
	}
	return ports
}

func TestPortsRepeatOnlyAfterAllOthers(t *testing.T) {
	s := newSystem(8)
	s.open[3], s.held[5] = true, true
	s.history.exclude(7)
	first := s.use(t, 5)
	require.ElementsMatch(t, []int32{1, 2, 4, 6, 8}, first)
	require.Equal(t, first, s.use(t, 5))
	require.Len(t, s.open, 1, "an offer was left open")
}

func TestUsedUpRangeCostsTwoBinds(t *testing.T) {
	s := newSystem(500)
	s.use(t, 5000)
	require.LessOrEqual(t, s.binds, 2*5000)
}

func TestHeldPortIsTheLastResort(t *testing.T) {
	s := newSystem(2)
	s.held[1] = true
	require.Equal(t, []int32{2, 2, 2}, s.use(t, 3))
	s.open[2] = true
	require.Equal(t, []int32{1}, s.use(t, 1))
	s.open[1] = true
	_, err := choose(&s.history, s.listen)
	require.ErrorIs(t, err, syscall.EADDRINUSE)
}

func TestOtherErrorsAreNotRetried(t *testing.T) {
	calls := 0
	_, err := choose(new(history), func(int32, bool) (net.Listener, error) { calls++; return nil, os.ErrPermission })
	require.ErrorIs(t, err, os.ErrPermission)
	require.Equal(t, 1, calls)
}

func TestCandidatesOmitReservedPorts(t *testing.T) {
	all := candidates(65526, 65535, "80,65527,65530-65532,65535\n")
	require.ElementsMatch(t, []int32{65529, 65533}, all[:2])
	require.ElementsMatch(t, []int32{65526, 65528, 65534}, all[2:])
}

// BenchmarkListen uses up the range after some 30,000 iterations.
func BenchmarkListen(b *testing.B) {
	for b.Loop() {
		l, err := Listen("127.0.0.1:0")
		require.NoError(b, err)
		l.Close()
	}
}
