package command

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// ExistingError says that a command stores nothing, as what it asks for exists. The caller gets that as a success.
type ExistingError struct {
	ID  string
	Seq uint64 // of a message's commit
	// Warning says that the job with the ID has another function than the one that was asked for.
	Warning string
}

func (e *ExistingError) Error() string { return e.ID + " exists" }

// checkKey refuses a key that could not be selected, or that looks like a numbered one of a rule. "" is no key.
func checkKey(key string) error {
	if key == "" {
		return nil
	}
	return cmp.Or(
		checkText("key", key, 1, api.KeyLengthMax),
		must(utf8.ValidString(key), api.Invalid, "key", "key is not UTF-8"),
		must(!strings.HasSuffix(key, "*"), api.Invalid, "key", "%s ends with *, which selects keys by their beginning: take it out", show(key)),
		must(projection.FamilyOf(key) == key, api.Invalid, "key", "%s ends with ~ and a number, as Belfry writes further items of a key: use another character", show(key)),
	)
}

// checkAgain checks the field again of a request with a key.
func checkAgain(again eventlog.Again, key string) error {
	switch again {
	case "":
		return nil
	case eventlog.AgainRefuse, eventlog.AgainKeep, eventlog.AgainReplace, eventlog.AgainFollow:
		return must(key != "", api.Invalid, "again", "again needs a key: give one, or leave again out")
	default:
		return api.Errorf(api.Invalid, "again", `%s is not a valid value: use "refuse", "keep", "replace" or, for an item, "follow"`, show(string(again)))
	}
}

// keyed is a new item or run that may have a key.
type keyed struct {
	id, key     string
	target      string // the id of its function or automation
	again       eventlog.Again
	scheduledBy string // the run whose code asks for it
	replaces    string // an item whose cancel frees its key anyway
	// differs names the fields in which the open job differs. It is only called for a job of the same entity.
	differs func(open *projection.Job) []string
}

// freeKey returns the events that free the key of a new job, and the key that it gets. The error is an *ExistingError if an
// open job stands for the new one.
func (by By) freeKey(state *projection.State, next keyed) (events []eventlog.Event, key string, err error) {
	var stay []projection.KeyedJob
	family := state.OpenFamily(next.key)
	passesOn := slices.ContainsFunc(family, func(job *projection.Job) bool { return job.RunID() == next.scheduledBy })
	for _, open := range family {
		switch clash := collisionOf(state, open, next.target); {
		case open.ID == next.replaces:
		case passesOn && open.Status == projection.Processing: // the run that schedules its successor; its predecessor may still run, too
			stay = append(stay, projection.KeyedJob{Key: open.Key})
		case clash.isRefused(next.again):
			return nil, "", clash.refusal(next.key)
		case next.again == eventlog.AgainFollow && open.FirstClaimed != 0:
			stay = append(stay, projection.KeyedJob{Key: open.Key})
		case !next.again.Replaces():
			return nil, "", next.taken(open, clash)
		case open.Status != projection.Queued:
			return nil, "", next.running(open, clash)
		default:
			canceled := cancelOf(open, clash.cancelReason(next.id))
			canceled.Warning = clash.replacedWarning()
			events = append(events, by.jobEvent(open, canceled))
		}
	}
	return events, numbered(next.key, stay), nil
}

// mergedBefore returns the item that has stood for a request with the same id and key, or nil. It may have ended since.
func (k keyed) mergedBefore(state *projection.State) *projection.Job {
	if k.key == "" || k.again.Replaces() { // such a request is never merged, so it is a different one
		return nil
	}

	job := state.MergedInto(k.id)
	if job == nil || projection.FamilyOf(job.Key) != k.key {
		return nil
	}
	return job
}

func (k keyed) isItem() bool { return strings.HasPrefix(k.id, eventlog.PrefixItem) }

// running is the error if the job to replace is Processing.
func (k keyed) running(open *projection.Job, clash *collision) error {
	advice := "wait for its end, or stop it with run.cancel"
	if k.isItem() && clash == nil {
		advice = `set again to "follow", ` + advice
	}
	return api.Errorf(api.IllegalTransition, "key", "%s has the key %s and is Processing: %s", open.RunID(), show(k.key), advice)
}

// taken is the error if an open job has the key, and stays.
func (k keyed) taken(open *projection.Job, clash *collision) error {
	if (open.Kind == projection.KindItem) != k.isItem() {
		if clash != nil {
			return clash.refusal(k.key)
		}
		return api.Errorf(api.AlreadyExists, "key", `%s has the key %s: items and runs share keys, so choose another one, or set again to "replace"`, open.ID, show(k.key))
	}
	if differs := k.differs(open); k.again != eventlog.AgainKeep && len(differs) > 0 {
		again := eventlog.AgainReplace
		if k.isItem() && open.FirstClaimed != 0 {
			again = eventlog.AgainFollow
		}
		return api.Errorf(api.AlreadyExists, "key", `%s has the key %s and another %s: set again to %q or "keep", or choose another key`, open.ID, show(k.key), strings.Join(differs, ", "), again)
	}
	return &ExistingError{ID: open.ID, Warning: clash.keptWarning()}
}

// numbered returns the key, or if that is taken the first free one with a number.
func numbered(key string, open []projection.KeyedJob) string {
	if len(open) == 0 {
		return key
	}
	taken := make(map[string]bool, len(open))
	for _, job := range open {
		taken[job.Key] = true
	}
	free := key
	for n := 2; taken[free]; n++ {
		free = key + projection.KeyNumberMark + strconv.Itoa(n)
	}
	return free
}

// cancelEvent ends a queued job.
func (by By) cancelEvent(job *projection.Job, reason string) eventlog.Event {
	return by.jobEvent(job, cancelOf(job, reason))
}

func cancelOf(job *projection.Job, reason string) *eventlog.Canceled {
	canceled := &eventlog.Canceled{Reason: reason}
	if job.Kind != projection.KindItem {
		canceled.RunAttempt = attemptOf(job)
	}
	return canceled
}

// differences names the fields in which two items differ. It changes neither.
func (by By) differences(was *itemDraft, wasBy string, asked *itemDraft, askedBy string) []string {
	a, b := was.copy(), asked.copy()
	a.normalize(wasBy)
	b.normalize(askedBy)
	changed, err := by.changes(a, b)
	if err != nil {
		return []string{"content"}
	}
	return changedFields(changed)
}
