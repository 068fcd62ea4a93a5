package explorer

import (
	"encoding/binary"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// markOfPeer returns the value of markVariable in the process at the other end of a connection. It is
// empty if that process has none, belongs to another user or runs in a container. closed reports that
// the process has already closed its socket.
func markOfPeer(c net.Conn) (mark string, closed bool) {
	local, _ := c.LocalAddr().(*net.TCPAddr)
	remote, _ := c.RemoteAddr().(*net.TCPAddr)
	if local == nil || remote == nil {
		return "", false
	}
	inode, found := socketInode(remote, local)
	if !found || inode == 0 {
		return "", found
	}
	pid := holder("socket:[" + strconv.FormatUint(uint64(inode), 10) + "]")
	environ, _ := os.ReadFile("/proc/" + strconv.Itoa(pid) + "/environ")
	for entry := range strings.SplitSeq(string(environ), "\x00") {
		if mark, ok := strings.CutPrefix(entry, markVariable+"="); ok {
			return mark, false
		}
	}
	// The process may have ended during the search for it.
	now, _ := socketInode(remote, local)
	return "", now != inode
}

// The layout of the messages of sock_diag(7), which follow a netlink header.
const (
	diagRequestSize = 56 // struct inet_diag_req_v2
	diagReplySize   = 72 // struct inet_diag_msg
	diagStateAt     = 1
	diagInodeAt     = 68
	stateListen     = 10
)

// socketInode looks up the TCP socket with these addresses. Its inode is 0 if it has been closed.
func socketInode(own, peer *net.TCPAddr) (inode uint32, found bool) {
	fd, err := unix.Socket(unix.AF_NETLINK, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, unix.NETLINK_SOCK_DIAG)
	if err != nil {
		return 0, false
	}
	defer unix.Close(fd)
	family, from, to := byte(unix.AF_INET), own.IP.To4(), peer.IP.To4()
	if from == nil || to == nil {
		family, from, to = unix.AF_INET6, own.IP.To16(), peer.IP.To16()
	}
	message := make([]byte, unix.NLMSG_HDRLEN+diagRequestSize)
	binary.NativeEndian.PutUint32(message, uint32(len(message)))
	binary.NativeEndian.PutUint16(message[4:], unix.SOCK_DIAG_BY_FAMILY)
	binary.NativeEndian.PutUint16(message[6:], unix.NLM_F_REQUEST)
	request := message[unix.NLMSG_HDRLEN:]
	request[0], request[1] = family, unix.IPPROTO_TCP
	binary.BigEndian.PutUint16(request[8:], uint16(own.Port))
	binary.BigEndian.PutUint16(request[10:], uint16(peer.Port))
	copy(request[12:], from)
	copy(request[28:], to)
	binary.NativeEndian.PutUint64(request[48:], 1<<64-1) // any cookie
	if unix.Sendto(fd, message, 0, &unix.SockaddrNetlink{Family: unix.AF_NETLINK}) != nil {
		return 0, false
	}
	reply := make([]byte, 1024)
	n, _, err := unix.Recvfrom(fd, reply, unix.MSG_DONTWAIT) // the kernel replies during Sendto
	if err != nil || n < unix.NLMSG_HDRLEN+diagReplySize || binary.NativeEndian.Uint16(reply[4:]) != unix.SOCK_DIAG_BY_FAMILY {
		return 0, false
	}
	reply = reply[unix.NLMSG_HDRLEN:]
	return binary.NativeEndian.Uint32(reply[diagInodeAt:]), reply[diagStateAt] != stateListen
}

// holder returns the ID of a process that has the file open, or 0. It starts at the highest ID,
// because the peer is usually a new process.
func holder(file string) int {
	var pids []int
	for _, name := range names("/proc") {
		if pid, err := strconv.Atoi(name); err == nil {
			pids = append(pids, pid)
		}
	}
	slices.Sort(pids)
	for _, pid := range slices.Backward(pids) {
		dir := "/proc/" + strconv.Itoa(pid) + "/fd/"
		for _, fd := range names(dir) {
			if target, _ := os.Readlink(dir + fd); target == file {
				return pid
			}
		}
	}
	return 0
}

// names returns the entries of a directory, as far as it can be read.
func names(path string) []string {
	dir, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer dir.Close()
	all, _ := dir.Readdirnames(0)
	return all
}
