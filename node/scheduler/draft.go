package scheduler

import (
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

func isDraft(f *projection.Function) bool { return f.Version <= eventlog.DraftVersion }
