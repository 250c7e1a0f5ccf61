package projection

import (
	"cmp"
	"iter"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection/canvas"
)

// Parent is the id of the run that has led to a job, or "". If an item has led to it, that run may never have begun.
// Live must be set.
func (job *Job) Parent() string {
	return cmp.Or(job.RetryOf, job.Caller, job.parentOfItem(), job.Live.Continues)
}

// parentOfItem is the Parent that no list has as a scope.
func (job *Job) parentOfItem() string {
	l := job.Live
	switch {
	case job.Kind != KindItem:
		return ""
	case l.Handles != nil:
		return l.Handles.Run
	}
	return cmp.Or(l.ScheduledBy, l.WrittenBy, l.ReactsTo)
}

// CreatedIn is the sequence of the commit that has created an item. It is 0 where Arrival is unknown.
func (job *Job) CreatedIn() uint64 { return job.Arrival >> arrivalBits }

// noteCanvas decodes the data once, so that neither checkpoints nor a family of thousands have to.
func (job *Job) noteCanvas() {
	l := job.Live
	l.Canvas = nil

	isMessage := l.DataFrom != "message" && l.DataFrom != "code" && l.Handles == nil // as in valstorm/celery/_message.py
	if job.Kind == KindItem && isMessage {
		l.Canvas = canvas.PlaceOf(l.Data)
	}
}

// runOfEvent returns the run or the item, as the id of its run, whose event a message stands for; else "".
func runOfEvent(sent *eventlog.MessageSent) string {
	if sent.Event == "" {
		return ""
	}

	entity, rest, _ := strings.Cut(strings.TrimPrefix(sent.Subject, eventlog.OwnPrefix+"feed."), ".")
	if entity != string(eventlog.EntityItem) && entity != string(eventlog.EntityRun) {
		return ""
	}

	id, _, _ := strings.Cut(rest, ".")
	return eventlog.RunOfItem(id)
}

// appendLineageRows adds rows without a value, so each is written once. An item that a client sends alone gets none.
func appendLineageRows(rows []indexRow, job *Job) []indexRow {
	if parent := job.parentOfItem(); parent != "" {
		rows = append(rows, indexRow{key: prefixChild + parent + "\x00" + job.ID})
	}
	for _, id := range job.Live.Canvas.IDs() {
		rows = append(rows, indexRow{key: prefixCanvas + id + "\x00" + job.ID})
	}
	return rows
}

// Children visits the ids of the jobs that a job has led to. It includes those that only continue its work.
func (v *Snapshot) Children(job *Job) iter.Seq[string] {
	var scopes []Scope
	if job.Live.Progress != nil {
		scopes = append(scopes, OfCaller(job.RunID()))
	}
	if job.Repeated {
		scopes = append(scopes, OfRetry(job.RunID()))
	}

	return func(yield func(string) bool) {
		for _, scope := range scopes {
			for e := range v.Scan(Range{Order: RunsByStart, Scope: scope, Ascending: true}) {
				if !yield(e.ID) {
					return
				}
			}
		}
		v.idsAfter(prefixChild + job.RunID() + "\x00")(yield)
	}
}

// InCanvas visits the ids of the items whose message is in the Celery group with an id, or leads to the result with that id.
func (v *Snapshot) InCanvas(id string) iter.Seq[string] {
	return v.idsAfter(prefixCanvas + id + "\x00")
}

func (v *Snapshot) idsAfter(prefix string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for key := range scan(v.rows, prefix, after(prefix)) {
			if !yield(string(key[len(prefix):])) {
				return
			}
		}
	}
}
