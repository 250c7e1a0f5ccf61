package query

import (
	"bytes"
	"encoding/json/v2"
	"maps"
	"slices"
	"time"

	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/projection/work"
)

// The run that stands for a failed chord has these: see valstorm/celery/_chords.py.
const (
	chordKeySuffix        = "/chord" // after the id of its group
	errorChordResultsLost = "ChordResultsLost"
)

const (
	reasonLostChord = "is a member of a chord whose other results are missing or have expired, so a rerun may not run the body: send the chord again"
	reasonDoneChord = "is a member of a chord whose work another run has done, so a rerun would run the body again: resolve this failure"
)

// chordFields are those of a Celery message that concern its chord.
type chordFields struct {
	Headers struct {
		Group string `json:"group"`
	} `json:"headers"`
	Properties struct {
		ResultsExpire time.Time `json:"belfry_results_expire"`
	} `json:"properties"`
}

func chordFieldsOf(job *projection.Job) chordFields {
	var message struct {
		Envelope chordFields `json:"_celery"`
	}

	if bytes.Contains(job.Live.Data, []byte(`"_celery"`)) {
		_ = json.Unmarshal(job.Live.Data, &message) // other data is in no chord
	}
	return message.Envelope
}

// chords finds the runs that stand for failed chords.
type chords struct {
	byKey  func(string) *projection.Job // the last job with a key, or nil
	workOf func(*projection.Job) work.Row
}

func chordsIn(st *projection.State) chords {
	return chords{byKey: func(key string) *projection.Job { return st.ByKey(key, projection.Processing) }, workOf: st.Work}
}

func (v *snapshot) chords() chords {
	return chords{byKey: v.byKey, workOf: func(job *projection.Job) work.Row { return v.works().of(job.Entry()) }}
}

// doubtOf says why the rerun of a failed member does not simply finish its chord; else "".
func (c chords) doubtOf(member *projection.Job) string {
	if member.Status != projection.Failed || member.Repeated {
		return ""
	}

	group := chordFieldsOf(member).Headers.Group
	if group == "" {
		return ""
	}

	chord := c.byKey(group + chordKeySuffix)
	if chord == nil || chord.Status != projection.Failed {
		return ""
	}

	expires := chordFieldsOf(chord).Properties.ResultsExpire
	switch {
	case chord.Live.Run.Error.Type == errorChordResultsLost, !expires.IsZero() && expires.Before(time.Now()):
		return reasonLostChord
	case c.workOf(chord).State() == work.StateDone:
		return reasonDoneChord
	}
	return ""
}

// membersByChord sorts failed runs by the key of the run that stands for their chord. It reads each of them.
func (v *snapshot) membersByChord(failed map[string]bool) map[string][]*projection.Entry {
	members := map[string][]*projection.Entry{}
	for _, id := range slices.Sorted(maps.Keys(failed)) {
		job := v.Job(id)
		if group := chordFieldsOf(job).Headers.Group; group != "" {
			members[group+chordKeySuffix] = append(members[group+chordKeySuffix], job.Entry())
		}
	}
	return members
}

func (v *snapshot) byKey(key string) *projection.Job {
	newest := newestOf(projection.ItemsByCreation, v.matching(selection{}.that(func(e *projection.Entry) bool { return e.Key == key }), v.WithKey(key)))
	if newest == nil {
		return nil
	}
	return v.Job(newest.ID)
}
