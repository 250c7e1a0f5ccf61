package query

import (
	"bytes"
	"encoding/json/v2"
	"strings"
	"time"

	"github.com/belfryhq/belfry/node/api"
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

	switch {
	case isLost(chord):
		return reasonLostChord
	case c.workOf(chord).State() == work.StateDone:
		return reasonDoneChord
	}
	return ""
}

// isLost says that no rerun can finish the chord for which a failed run stands.
func isLost(chord *projection.Job) bool {
	expires := chordFieldsOf(chord).Properties.ResultsExpire
	return chord.Live.Run.Error.Type == errorChordResultsLost || !expires.IsZero() && expires.Before(time.Now())
}

// keyOf returns the key of the chord for which a job stands, or "". A rerun has no key, but keeps the id of the group as its name.
func (c chords) keyOf(job *projection.Job) string {
	if job.RetryOf == "" {
		if strings.HasSuffix(job.Key, chordKeySuffix) {
			return job.Key
		}
		return ""
	}

	if first := c.byKey(job.Name + chordKeySuffix); first != nil && first.Target == job.Target {
		return first.Key
	}
	return ""
}

// stateOf is "" unless a failed job stands for a chord that is still unfinished.
func (c chords) stateOf(job *projection.Job) api.ChordState {
	isMessage := bytes.Contains(job.Live.Data, []byte(`"_celery"`)) // users may choose such a key, too

	switch {
	case !isMessage, c.keyOf(job) == "", c.workOf(job).State() == work.StateDone:
		return ""
	case isLost(job):
		return api.ChordLost
	}
	return api.ChordWaits
}

// mustFail says that the rerun of a failed job would find its chord as the job has: lost, or with an unsuccessful member.
func (v *snapshot) mustFail(chord *projection.Job, key string) bool {
	state := v.chords().stateOf(chord)
	if state != api.ChordWaits {
		return state == api.ChordLost
	}

	for id := range v.InCanvas(strings.TrimSuffix(key, chordKeySuffix)) {
		member := v.Job(id)
		if member != nil && id != chord.ID && !member.Live.Canvas.Polls && v.needsRun(member.Entry()) {
			return true
		}
	}
	return false
}

// membersByChord sorts failed runs by the key of the run that stands for their chord. It reads each of them.
func (v *snapshot) membersByChord(failed ordered) map[string][]*projection.Entry {
	members := map[string][]*projection.Entry{}
	for _, e := range failed {
		job := v.Job(e.ID)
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
