package wire

import (
	"strconv"
	"strings"
)

// Subjects of messages to executors besides runs: belfry.exec.<executor>.<verb>.
const (
	VerbAsk       = "ask"
	VerbAlive     = "demand"
	VerbStored    = "stored"
	VerbCancel    = "cancel"
	VerbRecall    = "recall"
	VerbCheck     = "check"
	VerbResolve   = "resolve"
	VerbTry       = "try"
	VerbReload    = "reload"
	VerbNameTaken = "taken"
	VerbScheduled = "scheduled"
	// VerbLogged begins the subjects on which the log stream acknowledges output.
	VerbLogged = "logged"
)

// Prefix is the first token of all subjects of a Belfry cluster. The zero value means DefaultPrefix.
type Prefix string

// DefaultPrefix is the prefix of a cluster that sets none.
const DefaultPrefix Prefix = "belfry"

// String returns the token.
func (p Prefix) String() string {
	if p == "" {
		return string(DefaultPrefix)
	}
	return string(p)
}

// HeartbeatAll is the pattern by which nodes subscribe to all heartbeats.
func (p Prefix) HeartbeatAll() string { return p.String() + ".announce.*" }

// ReportAll is the pattern for all reports.
func (p Prefix) ReportAll() string { return p.String() + ".result.*.*" }

// ScheduleAll is the pattern for all CallbackRequest messages.
func (p Prefix) ScheduleAll() string { return p.String() + ".schedule.*.*" }

// LogsAll is the pattern for all messages with output.
func (p Prefix) LogsAll() string { return p.String() + ".logs.>" }

// LogsStream is the name of the stream that stores these messages.
func (p Prefix) LogsStream() string { return strings.ToUpper(p.String()) + "_LOGS" }

// RunSubject is where an executor receives its runs.
func (p Prefix) RunSubject(pool, executor string) string {
	return p.String() + ".run." + pool + "." + executor
}

// HeartbeatSubject is where an executor publishes its heartbeats.
func (p Prefix) HeartbeatSubject(executor string) string { return p.String() + ".announce." + executor }

// ReportSubject is where an executor publishes the reports of a partition's runs.
func (p Prefix) ReportSubject(executor string, partition int) string {
	return p.String() + ".result." + executor + "." + strconv.Itoa(partition)
}

// ScheduleSubject is where an executor publishes a CallbackRequest of a partition's runs.
func (p Prefix) ScheduleSubject(executor string, partition int) string {
	return p.String() + ".schedule." + executor + "." + strconv.Itoa(partition)
}

// ExecSubject is where an executor receives the messages with this verb.
func (p Prefix) ExecSubject(executor, verb string) string {
	return p.String() + ".exec." + executor + "." + verb
}

// LogsSubject is where an executor publishes the output of an attempt if no event has all of it.
func (p Prefix) LogsSubject(executor, run string, attempt int) string {
	return p.String() + ".logs." + executor + "." + run + "." + strconv.Itoa(attempt)
}

// LiveSubject is where executors up to 0.7.0 may have stored the lines of an attempt that could still change, such as a
// progress bar. They follow those of LogsSubject. Each message has replaced the one before.
func (p Prefix) LiveSubject(executor, run string, attempt int) string {
	return p.LogsSubject(executor, run, attempt) + ".live"
}

// Sender returns the name of the executor that published a heartbeat, report or CallbackRequest. It reads the
// name from the subject, because NATS permissions let an executor publish only subjects with its own
// name. The body of a message could hold any name. For other subjects, Sender returns "".
func Sender(subject string) string {
	token := strings.Split(subject, ".")
	switch {
	case len(token) == 3 && token[1] == "announce":
		return token[2]
	case len(token) == 4 && (token[1] == "result" || token[1] == "schedule"):
		return token[2]
	}
	return ""
}
