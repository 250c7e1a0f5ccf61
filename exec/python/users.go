package python

import (
	"errors"
	"fmt"
	"net"
	"os"
	"runtime"
	"sync"

	"golang.org/x/sys/unix"
)

// If the executor is root, each worker gets a user id of its own. The ids are in blocks, at the end of
// the range that systemd leaves unused (see its UIDS-GIDS). Each runtime on a machine locks a block
// for itself, as two runtimes with the same ids would kill each other's workers.
const (
	usersFirst  = 1_879_048_192
	usersBlock  = 4096
	usersBlocks = (1<<31 - usersFirst) / usersBlock
	// usersStep is the distance between the blocks that a runtime tries. Network namespaces have close
	// numbers, so a small step would lead to the blocks of others. An odd one leads to all blocks.
	usersStep = 4097
	// usersGroup is the group of all workers. It is the same on every machine, so that operators can
	// give directories to it.
	usersGroup = usersFirst
)

// IsWorkerUser reports whether an executor that runs as root may have given a user id to a worker.
func IsWorkerUser(uid int) bool { return uid >= usersFirst && uid-usersFirst < usersBlocks*usersBlock }

// users gives each worker a user of its own.
type users struct {
	// lock is an abstract socket with the name of the block. The parent of workers keeps it open,
	// too. So if we are killed, the block stays locked until the parent has killed the workers.
	lock  *os.File
	first int

	mu   sync.Mutex
	used map[int]bool
	next int
}

// newUsers locks a block of user ids. It returns nil if this process may not change users.
//
// Each network namespace has abstract sockets of its own, so the lock does not hold between two of them.
// Therefore the search begins at the number of the namespace, which is unique on the machine.
func newUsers() (*users, error) {
	if os.Geteuid() != 0 || runtime.GOOS != "linux" {
		return nil, nil
	}
	var network unix.Stat_t
	_ = unix.Stat("/proc/thread-self/ns/net", &network) // without /proc, the search begins at 0
	for try := range usersBlocks {
		block := (int(network.Ino%usersBlocks) + try*usersStep) % usersBlocks
		l, err := net.ListenUnix("unix", &net.UnixAddr{Name: fmt.Sprintf("@belfry-users-%d", block), Net: "unix"})
		if err != nil {
			continue
		}
		lock, err := l.File()
		if err = errors.Join(err, l.Close()); err != nil {
			return nil, fmt.Errorf("python: a block of users cannot be locked: %w", err)
		}
		return &users{lock: lock, first: usersFirst + block*usersBlock, used: map[int]bool{}}, nil
	}
	return nil, fmt.Errorf("python: no users are left for workers: all %d blocks are in use", usersBlocks)
}

// take returns a free user id, or nil if there is none. The first id of the block is reserved for the
// process that kills workers (shim/belfry_shim/isolation/killer.py).
func (u *users) take() *int {
	if u == nil {
		return nil
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	for range usersBlock - 1 {
		u.next = u.next%(usersBlock-1) + 1
		if !u.used[u.next] {
			u.used[u.next] = true
			uid := u.first + u.next
			return &uid
		}
	}
	return nil
}

func (u *users) put(uid *int) {
	if uid == nil {
		return
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	delete(u.used, *uid-u.first)
}

func (u *users) close() {
	if u != nil {
		_ = u.lock.Close()
	}
}
