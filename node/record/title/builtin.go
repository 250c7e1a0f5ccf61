package title

import (
	"fmt"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// The names of Belfry's own tasks begin like this. valstorm/celery adds them to each application.
const (
	abortHandler = "belfry.aborted"
	standIn      = "belfry.unsent."
	beatSender   = "belfry.beat."
)

// chordUnlock waits for the members of a chord, if the result backend cannot count them.
const chordUnlock = "celery.chord_unlock"

// These call a task of the application for each of several values, as for a chunk. So they are not built in.
const (
	mapTask     = "celery.map"
	starmapTask = "celery.starmap"
)

// IsBuiltIn says whether Celery or Belfry has added a task to an application. Lists for people fold these away. It goes by
// the name, since a function that a message has created has no module yet. f may be nil.
func IsBuiltIn(f *projection.Function) bool {
	if f == nil {
		return false
	}

	ofCelery := []string{
		"celery.accumulate", "celery.backend_cleanup", "celery.chain", "celery.chord", chordUnlock, "celery.chunks",
		"celery.group", "celery.ping",
	}
	return slices.Contains(ofCelery, f.Task.Name) || hasPrefix(f.Task, abortHandler, standIn, beatSender)
}

// IsHelper says whether the jobs of f are about other tasks, which only their titles name.
func IsHelper(f *projection.Function) bool {
	return IsBuiltIn(f) || f != nil && (f.Task.Name == mapTask || f.Task.Name == starmapTask)
}

// IsBuiltInSchedule says whether a schedule of f is built in. That of a sender stands for an entry of the application.
func IsBuiltInSchedule(f *projection.Function) bool {
	return IsBuiltIn(f) && !hasPrefix(f.Task, beatSender)
}

func hasPrefix(task eventlog.Task, prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(task.Name, prefix) })
}

// ofHelper names a job of a task of Celery or Belfry by the task that it is about. It returns "" for other jobs.
func ofHelper(job *projection.Job, to target, find targetFinder) string {
	switch name := to.task().Name; {
	case strings.HasPrefix(name, abortHandler):
		return ofAbortReport(dataOf(job), find)
	case strings.HasPrefix(name, standIn):
		return ofStandIn(dataOf(job), find)
	case name == chordUnlock:
		return ofChordUnlock(dataOf(job))
	case name == mapTask, name == starmapTask:
		return ofMap(dataOf(job), name == starmapTask, find)
	}
	return ""
}

// ofAbortReport reads the data that node/command/abort.go writes.
func ofAbortReport(report raw, find targetFinder) string {
	task := report.field("task").text()
	if task == "" {
		return ""
	}
	return "Abort report of " + readCall(report.field("data")).of(find(task))
}

// ofStandIn reads the data that valstorm/celery/_stand_in.py writes. It has one argument, whose name says what is unsent.
func ofStandIn(data raw, find targetFinder) string {
	if next := data.field("successor"); next.field("task").text() != "" {
		unsent := call{arguments: append(positional(next.field("args")), named(next.field("kwargs"))...)}
		return "Unsent task " + unsent.of(find(next.field("task").text()))
	}

	if body := data.field("chord").field("body"); body.field("task").text() != "" {
		return "Unsent chord body " + ofChordBody(body)
	}
	if body := data.field("finished").field("body"); body.field("task").text() != "" {
		return "Sender of chord body " + ofChordBody(body)
	}
	return "Unsent part of a chain or a chord" // the message is encoded
}

func ofChordUnlock(data raw) string {
	const callback = 1 // the position of the chord's body
	arguments := readCall(data).arguments

	if len(arguments) <= callback || arguments[callback].value.field("task").text() == "" {
		return ""
	}
	return chordUnlock + " for " + ofChordBody(arguments[callback].value)
}

// ofMap writes the first call of a map. In a starmap, each value is a list of arguments.
func ofMap(data raw, isStar bool, find targetFinder) string {
	task := data.field("task").field("task").text()
	if task == "" { // the message is encoded
		return ""
	}

	values := positional(data.field("it"))
	first := call{arguments: values[:min(len(values), 1)]}
	if isStar && len(values) > 0 {
		first.arguments = positional(values[0].value)
	}

	if len(values) > 1 {
		return fmt.Sprintf("%s and %d more", first.of(find(task)), len(values)-1)
	}
	return first.of(find(task))
}

// ofChordBody leaves out positional arguments. Celery puts the results before them, so their names are unknown.
func ofChordBody(signature raw) string {
	var body call
	if signature.field("subtask_type").text() == "" {
		body.arguments = named(signature.field("kwargs"))
	} else if members := positional(signature.field("kwargs").field("tasks")); len(members) > 0 { // of a chain or a group
		signature = members[0].value
	}
	return body.of(target{name: signature.field("task").text()})
}
