package query

import (
	"bytes"
	"time"

	"github.com/go-json-experiment/json"

	"github.com/belfryhq/belfry/projection"
)

// The run that stands for a failed chord has these: see valstorm/celery/_chords.py.
const (
	chordKeySuffix        = "/chord" // after the id of its group
	errorChordResultsLost = "ChordResultsLost"
)

const reasonLostChord = "is a member of a chord whose other results are missing or have expired, so a rerun may not run the body: send the chord again"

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

// isInLostChord says that the rerun of a failed member cannot finish its chord. byKey finds the last job with a key, or nil.
func isInLostChord(member *projection.Job, byKey func(string) *projection.Job) bool {
	if member.Status != projection.Failed || member.Repeated {
		return false
	}

	group := chordFieldsOf(member).Headers.Group
	if group == "" {
		return false
	}

	chord := byKey(group + chordKeySuffix)
	if chord == nil || chord.Status != projection.Failed {
		return false
	}

	expires := chordFieldsOf(chord).Properties.ResultsExpire
	return chord.Live.Run.Error.Type == errorChordResultsLost || !expires.IsZero() && expires.Before(time.Now())
}

func byKeyIn(st *projection.State) func(string) *projection.Job {
	return func(key string) *projection.Job { return st.ByKey(key, projection.Processing) }
}

func (v *snapshot) byKey(key string) *projection.Job {
	newest := newestOf(projection.ItemsByCreation, v.matching(selection{}.that(func(e *projection.Entry) bool { return e.Key == key }), v.WithKey(key)))
	if newest == nil {
		return nil
	}
	return v.Job(newest.ID)
}
