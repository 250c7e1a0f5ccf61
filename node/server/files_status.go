package server

import (
	"cmp"
	"context"
	"fmt"
	"sync/atomic"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/clock"
)

// filesNotePercent is the share of their limit from which the status warns of the files of runs.
const filesNotePercent = 80

// fileUsage is the size of the files of runs, as last measured. The status must not wait for their stream.
type fileUsage struct {
	bytes atomic.Int64
	limit atomic.Int64
}

// watchFiles measures the files of runs until the node stops.
func (n *Node) watchFiles() {
	n.fileUsage.limit.Store(cmp.Or(n.cfg.MaxFilesTotal, n.defaultFilesTotal()))
	n.metrics.ObserveFiles(n.fileUsage.bytes.Load, n.fileUsage.limit.Load)

	n.life.Go(func(ctx context.Context) {
		for {
			if bytes, _, err := n.files.Usage(ctx); err == nil {
				n.fileUsage.bytes.Store(bytes)
			}
			if !clock.Sleep(ctx, measureIdles*n.cfg.Idle) {
				return
			}
		}
	})
}

func (u *fileUsage) addTo(st *api.ClusterStatus) {
	bytes := u.bytes.Load()
	if bytes == 0 || st.Partial {
		return
	}

	st.History.FileBytes = bytes
	st.History.FileBytesMax = u.limit.Load()

	if percent := 100 * bytes / max(st.History.FileBytesMax, 1); percent >= filesNotePercent {
		st.Notes = append(st.Notes, fmt.Sprintf("the files of runs take %d %% of their limit, at which valstorm.attach and large messages fail: raise --max-files-total, or shorten --keep-files", percent))
	}
}

// historyIn estimates the part of some backups that grows with history. The files of runs have a limit of their own.
func (u *fileUsage) historyIn(backupBytes, dataDirBytes int64) int64 {
	ofFiles := float64(u.bytes.Load()) / float64(max(dataDirBytes, 1))
	return int64(float64(backupBytes) * max(1-ofFiles, 0))
}
