package health

import (
	"cmp"
	"strings"

	"github.com/belfryhq/belfry/node/disk"
	"github.com/belfryhq/belfry/node/leader"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/node/zone"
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
	if err := l.storage.Err(); err != nil {
		return err
	}
	if l.disk.Full() {
		return l.disk.Err() // others may have room
	}
	return l.scheduler.Healthy()
}

// Condition is what the other members are told of this node.
func (l *Local) Condition(stream string) leader.Condition {
	c := leader.Condition{Problem: strings.Join(l.problems(), "; "), TZData: l.tzdata, Erased: l.erased(), Doubt: l.scheduler.Stats().Doubt.Load()}
	if l.storage.streams != nil && l.disk.Full() {
		held, err := l.storage.streams.Replica(stream)
		c.Full = err == nil && held.Exists
	}
	return c
}

// problems lists what is wrong, even if the node can go on.
func (l *Local) problems() (all []string) {
	for _, err := range []error{
		cmp.Or(l.Sound(), l.disk.Err(), l.forecast.within(problemWithin)),
		l.scheduler.CheckClock(), l.scheduler.Unserved(), l.scheduler.CheckStore(), l.scheduler.CheckHistory(),
	} {
		if err != nil {
			all = append(all, err.Error())
		}
	}
	return all
}
