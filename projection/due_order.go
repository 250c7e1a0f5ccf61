package projection

import "github.com/belfryhq/belfry/eventlog"

// A list by due time is read page by page, while items move and end. Each page shows the items in the
// order of the moment in which the list began: a place in the order of the present moment would let an
// item that moves meanwhile appear twice, or never. So the state remembers the last changes of due times.

// afterAllTimes is later than any due time.
const afterAllTimes eventlog.Time = 1 << 52

// DuePlace returns the place that an item had in the order of due times when the log ended at seq, or that
// it was created with afterwards. Open items come first, the soonest at the top, and then those that have
// ended, the latest at the top. If known is false, the item may have had another place.
func (s *State) DuePlace(job *Job, seq uint64) (at Cursor, known bool) {
	if job.Seq > seq { // it was open then: a job does not change after its end
		due, known := s.dueChanges.dueAt(job, seq)
		return Cursor{Time: due, ID: job.ID}, known
	}
	if job.Live == nil {
		return Cursor{Time: afterAllTimes - job.RunDateTime, ID: job.ID}, true
	}
	return Cursor{Time: job.RunDateTime, ID: job.ID}, true
}

// dueChangesKept is how many changes of due times are remembered at least: 24 bytes each.
const dueChangesKept = 50_000

// dueChanges are the last changes of due times. They have numbers from 1. They are not part of snapshots.
type dueChanges struct {
	kept      []dueChange // at most 2 * dueChangesKept
	forgotten uint64      // how many came before them
	lost      uint64      // the highest sequence of a change that is not remembered
}

// dueChange is a change of the due time of one item.
type dueChange struct {
	seq    uint64 // of the commit
	from   eventlog.Time
	before uint64 // the number of the item's change before this one; 0 if there is none
}

// add remembers a change, and returns its number.
func (d *dueChanges) add(c dueChange) uint64 {
	if len(d.kept) == 2*dueChangesKept {
		for _, old := range d.kept[:dueChangesKept] {
			d.lost = max(d.lost, old.seq)
		}
		d.kept = append(d.kept[:0], d.kept[dueChangesKept:]...)
		d.forgotten += dueChangesKept
	}
	d.kept = append(d.kept, c)
	return d.forgotten + uint64(len(d.kept))
}

// get returns a change by its number; nil if it is not remembered.
func (d *dueChanges) get(number uint64) *dueChange {
	if number <= d.forgotten {
		return nil
	}
	return &d.kept[number-d.forgotten-1]
}

// dueAt returns the due time of an item when the log ended at seq. The item has changed since.
func (d *dueChanges) dueAt(job *Job, seq uint64) (due eventlog.Time, known bool) {
	due = job.RunDateTime
	for c := d.get(job.dueChange); c != nil; c = d.get(c.before) {
		if c.seq <= seq {
			return due, true
		}
		due = c.from
	}
	return due, seq >= d.lost || job.Revision == 1
}
