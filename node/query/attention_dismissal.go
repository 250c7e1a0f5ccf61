package query

import (
	"context"
	"hash/crc32"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// An entry about the past has an id: one of these prefixes, and the id of a record. Its dismissal is stored like that of a
// failure, as a resolution of the function.
const (
	idExpiredRuns        = api.AttentionPrefix + "expired_"  // of a function or an automation
	idExpiredOccurrences = api.AttentionPrefix + "skipped_"  // of a trigger
	idSkippedDays        = api.AttentionPrefix + "missing_"  // of a trigger
	idEndedBackfill      = api.AttentionPrefix + "backfill_" // of a trigger
)

// failureNumber stands for an entry among the resolutions of a function.
func failureNumber(id string) uint32 { return crc32.ChecksumIEEE([]byte(id)) }

// shownFrom is the earliest time that counts for an entry: within the window, and after its last dismissal.
func (s *survey) shownFrom(said *projection.Resolutions, id string) eventlog.Time {
	return max(s.since, said.Of(failureNumber(id)).Date+1)
}

// Dismissal returns the resolution that dismisses an entry of attention, and the function or automation that stores it.
func (rd *Reader) Dismissal(ctx context.Context, by Caller, id string) (target string, r eventlog.Resolution, err error) {
	r = eventlog.Resolution{Failure: failureNumber(id), Run: id}
	err = rd.Read(ctx, by, func(st *projection.State) {
		target, r.Error = subjectOf(st, id)
		r.UntilSeq = st.Seq()
	})

	if err == nil && target == "" {
		err = api.Errorf(api.NotFound, "id", "there is no entry with the id %.80q: see attention in run.failures", id)
	}
	return target, r, err
}

// subjectOf returns the function or automation of an entry, and a short description. Both are "" for an unknown id.
func subjectOf(st *projection.State, id string) (target, about string) {
	if of, ok := strings.CutPrefix(id, idExpiredRuns); ok && findTarget(st, of) != nil {
		return of, "expired runs"
	}
	if t := st.Trigger(strings.TrimPrefix(id, idExpiredOccurrences)); t != nil {
		return t.Target(), "expired due times"
	}
	if t := st.Trigger(strings.TrimPrefix(id, idSkippedDays)); t != nil {
		return t.Target(), "skipped due times"
	}
	if t := st.Trigger(strings.TrimPrefix(id, idEndedBackfill)); t != nil {
		return t.Target(), "a backfill that ended early"
	}
	return "", ""
}

// findTarget finds a function or an automation, or returns nil.
func findTarget(st *projection.State, id string) projection.Record {
	if strings.HasPrefix(id, eventlog.PrefixAutomation) {
		return st.Find(eventlog.EntityAutomation, id)
	}
	return st.Find(eventlog.EntityFunction, id)
}
