package cluster

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

// socketsFile lists all IPv4 connections of this machine.
const socketsFile = "/proc/net/tcp"

// lineBytes is a little more than the length of one of its lines.
const lineBytes = 160

var errNoCaller = errors.New("no process has the other end of the connection")

// processes caches the names of the processes that opened connections, since searching all
// processes takes long on a busy machine.
type processes struct {
	mu    sync.Mutex // also held during a search, so that there is one at a time
	names map[int]string
	// sockets is socketsFile as it was at the time read. A read takes long, so one serves all connections that wait for the lock.
	sockets []byte
	read    time.Time
}

// nameOfCaller returns the --name of the belfry process that opened a connection; "" for
// this process.
func (c *processes) nameOfCaller(conn net.Conn) (name string, err error) {
	accepted := time.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.read.After(accepted) {
		c.read = time.Now()
		if c.sockets, err = os.ReadFile(socketsFile); err != nil {
			return "", err
		}
	}
	socket, err := socketOf(conn, c.sockets)
	if err != nil {
		return "", err
	}
	for pid, name := range c.names {
		if hasOpen(pid, socket) {
			return name, nil
		}
	}
	own := os.Getpid()
	c.names = map[int]string{own: ""}
	for _, pid := range Children(own) {
		if name, err := nameOf(pid); err == nil {
			c.names[pid] = name
		}
	}
	for pid, name := range c.names {
		if hasOpen(pid, socket) {
			return name, nil
		}
	}
	return "", errNoCaller
}

// socketOf returns the other end of a connection in the form of the links in /proc/PID/fd.
func socketOf(conn net.Conn, sockets []byte) (string, error) {
	theirs, err := hexAddr(conn.RemoteAddr())
	if err != nil {
		return "", err
	}
	ours, err := hexAddr(conn.LocalAddr())
	if err != nil {
		return "", err
	}
	// sl local_address rem_address st queues timer retransmits uid timeout inode
	_, line, found := bytes.Cut(sockets, []byte(theirs+" "+ours+" "))
	if f := bytes.Fields(line[:min(len(line), lineBytes)]); found && len(f) > 6 && string(f[6]) != "0" {
		return "socket:[" + string(f[6]) + "]", nil
	}
	return "", errNoCaller
}

// hexAddr returns an address in the form of socketsFile.
func hexAddr(addr net.Addr) (string, error) {
	at, err := netip.ParseAddrPort(addr.String())
	if err != nil || !at.Addr().Is4() {
		return "", fmt.Errorf("%s is not an IPv4 address", addr)
	}
	ip := at.Addr().As4()
	return fmt.Sprintf("%08X:%04X", binary.NativeEndian.Uint32(ip[:]), at.Port()), nil
}

// hasOpen reports whether a process has a file open.
func hasOpen(pid int, file string) bool {
	dir := fmt.Sprintf("/proc/%d/fd/", pid)
	entries, _ := os.ReadDir(dir) // empty if the process has ended
	return slices.ContainsFunc(entries, func(e os.DirEntry) bool {
		is, err := os.Readlink(dir + e.Name())
		return err == nil && is == file
	})
}

// Children returns the processes that a process has started itself.
func Children(of int) (pids []int) {
	entries, err := os.ReadDir("/proc")
	if err != nil {
		return nil
	}
	for _, e := range entries {
		pid, err := strconv.Atoi(e.Name())
		if err != nil {
			continue
		}
		raw, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
		if err != nil {
			continue // it has ended
		}
		_, rest, _ := strings.Cut(string(raw), ") ")
		if fields := strings.Fields(rest); len(fields) > 1 && fields[1] == strconv.Itoa(of) {
			pids = append(pids, pid)
		}
	}
	return pids
}

// nameOf returns the --name in the command line of a process.
func nameOf(pid int) (string, error) {
	raw, err := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", pid))
	if err != nil {
		return "", err
	}
	words := strings.Split(string(raw), "\x00")
	if at := slices.Index(words, "--name"); at >= 0 && at+1 < len(words) {
		return words[at+1], nil
	}
	return "", fmt.Errorf("process %d has no --name", pid)
}
