package projection

import (
	"encoding/binary"
	"slices"
	"strconv"

	"github.com/belfryhq/belfry/eventlog"
)

// Version is a version of a function's code, or a revision of an automation.
type Version struct {
	Version    int               `json:"version"`
	Code       string            `json:"code"`
	Date       eventlog.Time     `json:"date"`
	By         string            `json:"by"`
	Automation *Automation       `json:"automation"`
	Files      map[string]string `json:"files,omitzero"`
	Lock       string            `json:"lock,omitzero"`
	Task       eventlog.Task     `json:"task,omitzero"`
	// Env is that of the function when the version was replaced. A row that an earlier release has restated lacks it.
	Env []string `json:"env,omitempty" cbor:"env,omitempty"`
	// User is set for the last version of a departed user: see keepDeparted.
	User *eventlog.FormerUser `json:"user,omitzero" cbor:"user,omitempty"`
}

// numberedKey orders the rows of one owner by their numbers.
func numberedKey(owner string, number int) string {
	const zeros = "0000000000"

	digits := strconv.Itoa(number) // each attempt needs the keys of all its steps, and fmt is slow
	return owner + "/" + zeros[min(len(digits), len(zeros)):] + digits
}

// versionOf returns the version that a record has. It is zero for other kinds, and for nil.
func versionOf(r Record) Version {
	switch r := r.(type) {
	case *Function:
		return Version{Version: r.Version, Code: r.Code, Files: r.Files, Lock: r.Lock, Task: r.Task, Env: r.Env, Date: r.VersionDate, By: r.VersionBy}
	case *Automation:
		return Version{Version: int(r.Revision), Automation: r}
	}
	return Version{}
}

// keepVersion makes a row of the version that an event has replaced.
func (s *State) keepVersion(id string, before, now Record) {
	if old := versionOf(before); old.Version != 0 && old.Version != versionOf(now).Version {
		s.versions.put(numberedKey(id, old.Version), old)
	}
}

// Version returns a version of a function or an automation, or zero if it has ended with history. Those of open runs never do.
func (s *State) Version(target string, version int) Version {
	if newest := versionOf(s.target(target)); newest.Version == version {
		return newest
	}
	return s.versions.get(numberedKey(target, version))
}

// VersionsAfter lists at most some versions of a function that follow one, the oldest first.
func (s *State) VersionsAfter(function string, version, most int) (list []Version) {
	keys, _, _ := s.versions.portion(numberedKey(function, version+1), ^uint64(0), most)
	for _, key := range slices.DeleteFunc(keys, func(key string) bool { return key >= after(function+"/") }) {
		list = append(list, s.versions.peek(key))
	}
	if newest := versionOf(s.target(function)); len(list) < most && newest.Version > version {
		list = append(list, newest)
	}
	return list
}

// pin is the key of the version that a job goes on with, or may yet; "" if it takes the newest one.
func (job *Job) pin() pin {
	switch r := job.Live.Run; {
	case job.Status.Final(), job.Live.Draft != nil:
	case job.HasSteps():
		return pin{job.Target, job.Pinned()}
	case r != nil && r.Open:
		return pin{job.Target, r.Version}
	}
	return pin{}
}

// pin is a version that open jobs need.
type pin struct {
	target  string
	version int
}

// key needs no order, and is faster than numberedKey: each run makes it twice.
func (p pin) key() string { return p.target + numberKey(uint64(p.version)) }

// parsePin is the inverse of pin.key.
func parsePin(key string) pin {
	at := len(key) - numberBytes
	return pin{key[:at], int(binary.BigEndian.Uint64([]byte(key[at:])))}
}

// movePin counts the jobs that need each version.
func (s *State) movePin(from, to pin) {
	if from == to {
		return
	}
	if from != (pin{}) {
		addToRow(s.pins, from.key(), -1)
	}
	if to != (pin{}) {
		addToRow(s.pins, to.key(), 1)
	}
}

func (s *State) isPinned(key string, v Version, _ eventlog.Time) bool {
	return s.pins.get(pin{key[:len(key)-len(numberedKey("", 0))], v.Version}.key()) > 0
}

// VersionsInUse returns the versions in which open runs continue, by the id of their function or automation.
func (s *State) VersionsInUse() map[string][]int {
	versions := map[string][]int{}
	for key := range s.pins.inMemory() {
		p := parsePin(key)
		versions[p.target] = append(versions[p.target], p.version)
	}
	return versions
}
