package slowdisk

import (
	"os/exec"
	"sync/atomic"
	"time"
)

// recheck is how soon a waiting fsync notices a new delay.
const recheck = 50 * time.Millisecond

// Disk delays the fsyncs of the programs that it starts. The zero value adds no delay.
type Disk struct {
	delay atomic.Int64
	syncs atomic.Int64
}

// Supported returns an error if this machine cannot delay fsyncs.
func Supported() error {
	cmd := exec.Command("true")
	if err := new(Disk).Start(cmd); err != nil {
		return err
	}
	return cmd.Wait()
}

// SetDelay sets the time that is added to each fsync, including those that already wait.
func (d *Disk) SetDelay(delay time.Duration) { d.delay.Store(int64(delay)) }

// Syncs returns the number of fsyncs that the programs have begun.
func (d *Disk) Syncs() int { return int(d.syncs.Load()) }

// hold counts one fsync and returns after the delay.
func (d *Disk) hold() {
	begun := time.Now()
	d.syncs.Add(1)

	for {
		left := time.Duration(d.delay.Load()) - time.Since(begun)
		if left <= 0 {
			return
		}
		time.Sleep(min(left, recheck))
	}
}
