package signature

import "github.com/belfryhq/belfry/eventlog"

// Envelope is the field of a task's data that has the rest of its message. It is no argument, but may contain some.
const Envelope = "_celery"

// DjangoArgs is the field of a Django task's data that lists which of the other fields are passed by position.
const DjangoArgs = "_django_args"

// Of returns the signature of a task or of stored code.
func Of(f *eventlog.FunctionSpec) Signature {
	if f.IsTask() {
		return Read("def execute(current_user, " + f.Task.Signature + "): pass")
	}
	return Read(f.Code)
}

// Positional returns the names of the parameters that a call of a task may fill by position.
func Positional(task eventlog.Task) (names []string) {
	s := scanner{code: "(" + task.Signature + ")"}
	head, _ := s.next()
	list, _ := head.tokens.inside(0)

	for _, part := range list.split(",") {
		name := part.text(0)
		if name == "*" {
			break
		}
		if name != "" && isWord(name[0]) {
			names = append(names, name)
		}
	}
	return names
}
