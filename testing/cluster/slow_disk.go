package cluster

import (
	"time"

	"github.com/belfryhq/belfry/testing/internal/slowdisk"
)

// SlowDisk returns the disk of the process, whose SetDelay slows each fsync. The first call must come before the process
// starts. The disk keeps its delay when the process restarts. A machine that cannot delay fsyncs skips the test,
// except in CI.
func (p *Process) SlowDisk() *slowdisk.Disk {
	p.t.Helper()
	if p.slowDisk != nil {
		return p.slowDisk
	}

	if p.Runs() {
		p.t.Fatal("the process already runs on a fast disk: call SlowDisk before Start")
	}
	if err := slowdisk.Supported(); err != nil {
		Missing(p.t, err)
	}

	p.slowDisk = new(slowdisk.Disk)
	return p.slowDisk
}

// SlowDisks adds a delay to each fsync of all nodes. The first call must come before they start, and may have no delay.
func (m *Members) SlowDisks(delay time.Duration) {
	m.t.Helper()
	for _, p := range m.Nodes {
		p.SlowDisk().SetDelay(delay)
	}
}

// startCommand starts the process, on its slow disk if it has one.
func (p *Process) startCommand() error {
	if p.slowDisk != nil {
		return p.slowDisk.Start(p.cmd)
	}
	return p.cmd.Start()
}
