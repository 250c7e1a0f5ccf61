package projection

import (
	"cmp"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

// A key is unique among open jobs. If a rule needs another item while one with its key is open, a run schedules its
// successor, or an item follows a run, the new one gets a number: backup~2. A key and its numbered ones are a family, and the
// key finds all of them.

// KeyNumberMark stands between a key and its number.
const KeyNumberMark = "~"

// FamilyOf returns a key without its number.
func FamilyOf(key string) string {
	rest := strings.TrimRight(key, "0123456789")
	if family, numbered := strings.CutSuffix(rest, KeyNumberMark); numbered && rest != key {
		return family
	}
	return key
}

// namedByKey reports whether a name is a key. valstorm.schedule names an item so by default. For a long key, it takes the
// beginning, a ~ and a hash.
func namedByKey(name, key string) bool {
	if mark := strings.LastIndexByte(name, '~'); mark > 0 && len(key) > len(name) {
		return strings.HasPrefix(key, name[:mark])
	}
	return key != "" && (name == key || name == FamilyOf(key))
}

// family is the row of a key. Decisions read it with one look-up, which an index could not answer. An event replaces it.
type family struct {
	Open  []KeyedJob `cbor:"1,keyasint,omitempty"` // of the key and its numbered ones, in the order of keys
	Ended endedJob   `cbor:"2,keyasint,omitzero"`  // the newest of them
}

// KeyedJob is what the row of a key has of an open job. So a decision about a long queue reads one row.
type KeyedJob struct {
	Key         string        `cbor:"1,keyasint"`
	ID          string        `cbor:"2,keyasint"`
	Begun       bool          `cbor:"3,keyasint,omitempty"`
	Arrival     uint64        `cbor:"45,keyasint,omitempty"`
	RunDateTime eventlog.Time `cbor:"46,keyasint"`
	Rule        string        `cbor:"47,keyasint,omitempty"` // that has made it, or the item of which it is a rerun
	Rerun       bool          `cbor:"48,keyasint,omitempty"`
	Item        bool          `cbor:"49,keyasint,omitempty"`
	Follows     bool          `cbor:"62,keyasint,omitempty"`
}

func keyedOf(job *Job) KeyedJob {
	return KeyedJob{
		Key: job.Key, ID: job.ID, Begun: job.FirstClaimed != 0, Arrival: job.Arrival, RunDateTime: job.RunDateTime,
		Rule: job.ruleKey().Rule, Rerun: job.RetryOf != "", Item: job.Kind == KindItem, Follows: job.Follows,
	}
}

type endedJob struct {
	Created eventlog.Time `cbor:"1,keyasint"`
	Seq     uint64        `cbor:"2,keyasint"`
	ID      string        `cbor:"3,keyasint"`
}

// newer compares two jobs that have ended. Within a millisecond their ids say little, but a replaced job ends first.
func (a endedJob) newer(b endedJob) bool {
	return cmp.Or(cmp.Compare(a.Created, b.Created), cmp.Compare(a.Seq, b.Seq), cmp.Compare(a.ID, b.ID)) > 0
}

// keepKey notes a job after an event.
func (s *State) keepKey(job *Job) {
	if job.Key == "" {
		return
	}
	name := FamilyOf(job.Key)
	f := s.families.get(name)
	at, there := slices.BinarySearchFunc(f.Open, job, func(a KeyedJob, b *Job) int { return cmp.Or(cmp.Compare(a.Key, b.Key), cmp.Compare(a.ID, b.ID)) })
	switch ended, entry := job.Status.Final(), keyedOf(job); {
	case there && ended:
		f.Open = slices.Concat(f.Open[:at], f.Open[at+1:])
	case !there && !ended:
		f.Open = slices.Concat(f.Open[:at], []KeyedJob{entry}, f.Open[at:])
	case there && f.Open[at] != entry:
		f.Open = slices.Clone(f.Open)
		f.Open[at] = entry
	default:
		return
	}
	s.families.put(name, f)
	if ended := (endedJob{job.Created, job.Seq, job.ID}); job.Status.Final() {
		for _, key := range []string{name, job.Key} {
			// A job that ended before the last mark always yields, as a fold from that mark never knows it.
			if f = s.families.get(key); ended.newer(f.Ended) || f.Ended.Seq < s.history.LastMark().Seq {
				f.Ended = ended
				s.families.put(key, f)
			}
		}
	}
}

// forgetKey follows the deletion of a job that has ended with history.
func (s *State) forgetKey(job *Job) {
	for _, key := range []string{FamilyOf(job.Key), job.Key} {
		switch f := s.families.get(key); {
		case f.Ended.ID != job.ID:
		case len(f.Open) == 0:
			s.families.delete(key)
		default:
			s.families.put(key, family{Open: f.Open})
		}
	}
}

// beginsKey says that the next claim is the first one of a rule's item with a key.
func (job *Job) beginsKey() bool { return job.Rule != "" && job.Key != "" && job.FirstClaimed == 0 }

// keyBegan is the latest first claim of a rule's item in a family.
type keyBegan struct {
	Time eventlog.Time `json:"time"`
	Rule string        `json:"rule"`
	Job  string        `json:"job"` // "" in a row that an earlier release has restated
}

// delaysKey says that the at_most_every of its rule still counts from a claim. Keys may be personal data, so all others end
// with history.
func (s *State) delaysKey(_ string, began keyBegan, now eventlog.Time) bool {
	r := s.Rule(began.Rule)
	return r != nil && eventlog.Duration(now.Std().Sub(began.Time.Std())) < r.AtMostEvery
}

// OpenKey finds the open item or run with a key; nil if the key is free.
func (s *State) OpenKey(key string) *Job {
	for _, open := range s.families.get(FamilyOf(key)).Open {
		if open.Key == key {
			return s.Job(open.ID)
		}
	}
	return nil
}

// ByKey finds an open job of a key, or else the newest one that had it; nil if there is none. Of several open ones it prefers
// the one with a status.
func (s *State) ByKey(key string, prefer Status) *Job {
	if open := s.OpenFamily(key); len(open) > 0 {
		return open[max(0, slices.IndexFunc(open, func(job *Job) bool { return job.Status == prefer }))]
	}
	if open := s.OpenKey(key); open != nil {
		return open
	}
	return s.Job(s.families.get(key).Ended.ID)
}

// OpenFamily lists the open jobs with a key or one of its numbered ones. The jobs are read-only.
func (s *State) OpenFamily(key string) (jobs []*Job) {
	for _, open := range s.families.get(key).Open {
		jobs = append(jobs, s.Job(open.ID))
	}
	return jobs
}

// KeyedJobs is OpenFamily without reading the jobs. The list is read-only.
func (s *State) KeyedJobs(key string) []KeyedJob { return s.families.get(key).Open }

// FamilyBegan is when the latest item of a rule began that had a key or one of its numbered ones; 0 if none has.
func (s *State) FamilyBegan(key string) eventlog.Time { return s.keysBegan.get(key).Time }
