package health

import (
	"github.com/belfryhq/belfry/node/api/problem"
	"github.com/belfryhq/belfry/node/clock/zone"
	"github.com/belfryhq/belfry/node/cluster/leader"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/node/storage/disk"
)

// Local says what is wrong with this node alone. It is safe for concurrent use.
type Local struct {
	storage   *Storage
	disk      *disk.Space
	scheduler *scheduler.Scheduler
	forecast  *Forecast
	erasedSeq *func() uint64 // the pointer keeps Local comparable
	tzdata    string         // at the start: zones that are loaded stay as they are
}

// NewLocal returns the health of a node with these parts. For erased, see leader.Condition.
func NewLocal(storage *Storage, space *disk.Space, sched *scheduler.Scheduler, forecast *Forecast, erased func() uint64) *Local {
	return &Local{storage: storage, disk: space, scheduler: sched, forecast: forecast, erasedSeq: &erased, tzdata: zone.Version()}
}

func (l *Local) erased() uint64 { return (*l.erasedSeq)() }

// Sound is an error when this node should not lead.
func (l *Local) Sound() error {
	_, err := l.fault()
	return err
}

func (l *Local) fault() (problem.Kind, error) {
	if err := l.storage.Err(); err != nil {
		return problem.StorageFailed, err
	}
	if l.disk.Full() {
		return problem.DiskLow, l.disk.Err() // others may have room
	}
	return problem.SchedulerFailed, l.scheduler.Healthy()
}

// Condition is what the other members are told of this node.
func (l *Local) Condition(stream string) leader.Condition {
	c := leader.Condition{TZData: l.tzdata, Erased: l.erased(), Doubt: l.scheduler.Stats().Doubt.Load()}
	c.Problem, c.ProblemKinds = l.problems().Encode()

	if l.storage.streams != nil && l.disk.Full() {
		held, err := l.storage.streams.Replica(stream)
		c.Full = err == nil && held.Exists
	}
	return c
}

// problems lists what is wrong, even if the node can go on.
func (l *Local) problems() (all problem.List) {
	all.Add(l.storageProblem())
	all.Add(problem.ClockBehind, l.scheduler.CheckClock())
	all.Add(problem.NoExecutor, l.scheduler.Unserved())
	all.Add(problem.StoreUnwritable, l.scheduler.CheckStore())
	all.Add(problem.PruningBlocked, l.scheduler.CheckHistory())
	return all
}

// storageProblem returns only the worst problem with storing, since one causes the other.
func (l *Local) storageProblem() (problem.Kind, error) {
	if kind, err := l.fault(); err != nil {
		return kind, err
	}
	if err := l.disk.Err(); err != nil {
		return problem.DiskLow, err
	}
	return problem.DiskFills, l.forecast.within(problemWithin)
}
