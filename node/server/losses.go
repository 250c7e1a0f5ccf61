package server

import (
	"context"
	"errors"
	"io/fs"
	"os"

	"github.com/belfryhq/belfry/exec/sys/lifecycle"
)

// lossesFile keeps the counts of refused and dropped messages over a restart.
const lossesFile = "losses.json"

// keepLosses loads the counts of the last start, and saves them until the node stops.
func (n *Node) keepLosses() {
	saved, err := os.ReadFile(n.dir.Join(lossesFile))
	if err == nil {
		err = n.losses.Load(saved)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		n.cfg.Logger.Warn("the counts of refused and dropped messages are unreadable, and begin at zero", "file", lossesFile, "error", err)
	}

	write := func(content []byte) error { return n.dir.Replace(lossesFile, content) }
	saving := lifecycle.New()
	saving.Go(func(ctx context.Context) { n.losses.SaveChanges(ctx, write, n.cfg.Logger) })
	n.onStop(saving.Stop)
}
