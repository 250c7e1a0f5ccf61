package python

import (
	"errors"
	"os"
	"syscall"
)

// tickets is a pipe that both the runtime and a worker read. The worker takes one byte before each further run of a series.
// The runtime takes back runs by reading the rest. The kernel gives each byte to one reader, so no run begins twice.
type tickets struct {
	read, write *os.File
}

// give puts in n tickets. The pipe is empty before, so this never blocks.
func (t tickets) give(n int) error {
	_, err := t.write.Write(make([]byte, n))
	return err
}

// takeBack empties the pipe, and returns how many tickets were left.
func (t tickets) takeBack() (left int) {
	conn, err := t.read.SyscallConn()
	if err != nil {
		return 0
	}
	_ = conn.Control(func(fd uintptr) {
		var buf [seriesMax]byte
		err = syscall.SetNonblock(int(fd), true) // the code of a run can change this setting
		for again := err == nil; again; again = errors.Is(err, syscall.EINTR) {
			left, err = syscall.Read(int(fd), buf[:])
		}
	})
	return max(left, 0)
}
