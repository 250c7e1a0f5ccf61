package service

import (
	"context"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/packages/script"
	"github.com/belfryhq/belfry/projection"
)

// rollbackVersionsMax bounds the versions that lockHistoryOf reads in one turn.
const rollbackVersionsMax = 50

// lockHistory tells a hotfix or a rollback from a change of packages. It is empty for a new function.
type lockHistory struct {
	pool     string               // the current one
	versions []projection.Version // the recent ones that have a lock, newest first
}

// lockHistoryOf reads the versions of a function. That takes a while, so call it only when a lock is about to fail.
func (c *codeChecker) lockHistoryOf(ctx context.Context, name string) (lockHistory, error) {
	var h lockHistory
	err := c.scheduler.Read(ctx, func(st *projection.State) {
		f := st.FunctionByRef(name, false)
		if f == nil {
			return
		}

		h.pool = f.Pool
		for n := f.Version; n > max(0, f.Version-rollbackVersionsMax); n-- {
			if v := st.Version(f.ID, n); v.Lock != "" {
				h.versions = append(h.versions, projection.Version{Version: n, Code: v.Code, Lock: v.Lock})
			}
		}
	})
	if err != nil {
		return lockHistory{}, err
	}
	return h, nil
}

// hasLock says that the function stays in its pool, and that a version has this lock for the same dependencies.
func (h lockHistory) hasLock(f *eventlog.FunctionSpec, block script.Block) bool {
	return h.pool == f.Pool && slices.ContainsFunc(h.versions, func(v projection.Version) bool {
		return v.Lock == f.Lock && asksForSamePackages(v.Code, block)
	})
}

// newestFor returns the newest version that asks for the same packages as a block.
func (h lockHistory) newestFor(block script.Block) (_ projection.Version, found bool) {
	for _, v := range h.versions {
		if asksForSamePackages(v.Code, block) {
			return v, true
		}
	}
	return projection.Version{}, false
}
