package check_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog/check"
)

// logBuilder builds a log event by event. write puts an event into a new commit, sameCommit into the last one.
type logBuilder struct {
	commits [][]map[string]any
	// By the id of the record:
	revision map[string]int
	seq      map[string]int // the sequence of the last event
	prev     map[string]int // the prev of the last event
}

func newLog() *logBuilder {
	return &logBuilder{revision: map[string]int{}, seq: map[string]int{}, prev: map[string]int{}}
}

// at returns the time some seconds after noon.
func at(seconds float64) string {
	noon := time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)
	return noon.Add(time.Duration(seconds * float64(time.Second))).Format("2006-01-02T15:04:05.000Z")
}

// with returns the data of an event, from names and values in turn.
func with(fields ...any) map[string]any {
	data := map[string]any{}
	for n := 0; n < len(fields); n += 2 {
		data[fields[n].(string)] = fields[n+1]
	}
	return data
}

func (b *logBuilder) write(kind, id string, seconds float64, data map[string]any) *logBuilder {
	b.commits = append(b.commits, nil)
	return b.sameCommit(kind, id, seconds, data)
}

func (b *logBuilder) sameCommit(kind, id string, seconds float64, data map[string]any) *logBuilder {
	seq := len(b.commits)
	if b.seq[id] != seq {
		b.prev[id], b.seq[id] = b.seq[id], seq
	}
	b.revision[id]++
	entity, _, _ := strings.Cut(kind, ".")
	partition := check.Partition(id)
	if entity == "node" {
		partition = -1
	}
	if entity == "calendar" {
		partition = 0
	}
	b.commits[seq-1] = append(b.commits[seq-1], map[string]any{
		"id": fmt.Sprint("c.", seq, ".", len(b.commits[seq-1])), "source": "/belfry/local", "type": "belfry." + kind,
		"subject": id, "time": at(seconds), "entity": entity, "revision": b.revision[id], "prev": b.prev[id],
		"partition": partition, "data": data,
	})
	return b
}

func (b *logBuilder) render() (commits []check.Commit) {
	for n, events := range b.commits {
		body, err := json.Marshal(events)
		if err != nil {
			panic(err)
		}
		commits = append(commits, check.Commit{Seq: uint64(n + 1), Subject: "belfry.events.local", Body: body})
	}
	return commits
}

const triggerID = "sts_1"

// run returns the n-th id of a run in the partition of the trigger.
func run(n int) string {
	for k := 0; ; k++ {
		if id := fmt.Sprint("run_", k); check.Partition(id) == check.Partition(triggerID) {
			if n--; n < 0 {
				return id
			}
		}
	}
}

var function = map[string]any{"id": "fun_1"}

// trigger returns a log with a trigger that is due every second from 12:00 to 13:00. more replaces some of its fields.
func trigger(more ...any) *logBuilder {
	data := with("name", "t", "cron_schedule", "* * 12 * * *", "function", function, "active", true,
		"overlap", "skip", "catch_up", "latest", "catch_up_window", "24h", "anchor", at(0.5), "next_run", at(1))
	for field, value := range with(more...) {
		data[field] = value
	}
	return newLog().write("trigger.created", triggerID, 0.5, data)
}

// fire adds an occurrence that was due at a second, with run n.
func (b *logBuilder) fire(n int, second, now float64, more ...any) *logBuilder {
	return b.write("trigger.fired", triggerID, now, fired(n, second, more...))
}

// fired returns the data of an occurrence.
func fired(n int, second float64, more ...any) map[string]any {
	data := with("run", run(n), "attempt", 0, "scheduled_for", at(second), "name", "t", "function", function, "next_run", at(second+1))
	for field, value := range with(more...) {
		data[field] = value
	}
	return data
}

// byHand adds run n, which a user started by hand.
func (b *logBuilder) byHand(n int, now float64, more ...any) *logBuilder {
	data := with("run", run(n), "attempt", 0, "scheduled_for", at(now), "manual", true, "function", function)
	for field, value := range with(more...) {
		data[field] = value
	}
	return b.write("trigger.fired", triggerID, now, data)
}

func attempt(n int, second float64, number int) map[string]any {
	return with("run", run(n), "scheduled_for", at(second), "attempt", number, "executor", "local")
}

// runs adds the claim and the end of run n.
func (b *logBuilder) runs(n int, second, from, to float64) *logBuilder {
	return b.write("run.claimed", run(n), from, attempt(n, second, 1)).write("run.completed", run(n), to, attempt(n, second, 1))
}

// skip returns the data of skipped occurrences.
func skip(from, to float64, count int, reason string, next ...float64) map[string]any {
	data := with("from", at(from), "to", at(to), "count", count, "reason", reason)
	if len(next) > 0 {
		data["next_run"] = at(next[0])
	}
	return data
}

// firedTwice returns a log in which the trigger has fired at 12:00:01 and 12:00:02.
func firedTwice() *logBuilder {
	return trigger().fire(0, 1, 1.001).runs(0, 1, 1.002, 1.1).fire(1, 2, 2.001).runs(1, 2, 2.002, 2.1)
}

// caughtUp returns a log with an outage from 12:00:02 to 12:01. One event then says how many occurrences were skipped,
// and the run that catches up says how many it stands for.
func caughtUp(count, skipped int) *logBuilder {
	return firedTwice().write("trigger.skipped", triggerID, 60.5, skip(3, 59, skipped, "missed", 60)).
		sameCommit("trigger.fired", triggerID, 60.5, fired(2, 60, "missed", with("from", at(3), "to", at(60), "count", count))).
		runs(2, 60, 60.501, 60.6)
}

// ahead returns a log in which the clock was ahead by a minute after 12:00:02, and is right again.
func ahead() *logBuilder { return caughtUp(58, 57) }

// triggerCase is a log and the violation that the judge must report; "" for none.
type triggerCase struct {
	log  *logBuilder
	want string
}

func validTriggerLogs() map[string]triggerCase {
	return map[string]triggerCase{
		"a valid log": {firedTwice(), ""},
		"an occurrence skipped because of an overlap": {trigger().fire(0, 1, 1.001).write("run.claimed", run(0), 1.002, attempt(0, 1, 1)).
			write("trigger.skipped", triggerID, 2.001, skip(2, 2, 1, "overlap", 3)), ""},
		"runs by hand during others, as in logs of early releases": {trigger().fire(0, 1, 1.001).byHand(7, 1.5).byHand(8, 1.6).
			runs(0, 1, 1.7, 1.8).fire(1, 2, 2.001), ""},
		"a run by hand that may overlap": {trigger().fire(0, 1, 1.001, "overlap", "skip").byHand(7, 1.5, "overlap", "allow"), ""},
		"a run by hand with other data": {trigger("data", with("a", 1)).byHand(7, 0.9, "data", with("b", 2)).
			fire(0, 1, 1.001, "data", with("a", 1)), ""},
		"an occurrence skipped because of a run by hand": {trigger().byHand(7, 0.9, "overlap", "skip").
			write("trigger.skipped", triggerID, 1.001, skip(1, 1, 1, "overlap", 2)), ""},
		"an outage, then a run that catches up": {caughtUp(58, 57), ""},
		"an outage, then a run that catches up and a new expression in one commit": {firedTwice().write("trigger.skipped", triggerID, 60.5, skip(3, 59, 57, "missed", 60)).
			sameCommit("trigger.fired", triggerID, 60.5, fired(2, 60, "missed", with("from", at(3), "to", at(60), "count", 58))).
			sameCommit("trigger.updated", triggerID, 60.5, with("cron_schedule", "*/5 * * * * *", "anchor", at(60.5), "next_run", at(65))), ""},
		"an outage with catch_up none, then catch_up latest in the same commit": {trigger("catch_up", "none").
			write("trigger.skipped", triggerID, 60.5, skip(1, 60, 60, "missed", 61)).
			sameCommit("trigger.updated", triggerID, 60.5, with("catch_up", "latest", "next_run", at(61))), ""},
		"a pause and a deletion in one commit": {firedTwice().write("trigger.skipped", triggerID, 3.001, skip(3, 3, 1, "paused")).
			sameCommit("trigger.paused", triggerID, 3.001, with()).sameCommit("trigger.deleted", triggerID, 3.002, with()), ""},
		"a pause, a resumption and a run in one commit": {firedTwice().write("trigger.paused", triggerID, 2.5, with()).
			sameCommit("trigger.resumed", triggerID, 2.6, with("next_run", at(3))).
			sameCommit("trigger.fired", triggerID, 3.001, fired(2, 3)), ""},
		"a new expression during a pause, after the clock went back": {trigger("cron_schedule", "0 0 13 * * *", "next_run", at(3600)).
			write("trigger.paused", triggerID, 100, with()).
			write("trigger.updated", triggerID, 50, with("cron_schedule", "@every 40s", "anchor", at(50))).
			write("trigger.resumed", triggerID, 50, with("next_run", at(90))).fire(0, 90, 90.001, "next_run", at(130)), ""},
		"a trigger that starts at the latest possible time": {trigger("cron_schedule", "@yearly", "starts_at", "9999-12-31T23:59:59.999Z", "anchor", "9999-12-31T23:59:59.999Z",
			"next_run", "0001-01-01T00:00:00Z"), ""},
		"a resumption after the clock went back": {trigger().write("trigger.paused", triggerID, 0.6, with()).
			write("trigger.resumed", triggerID, -3.5, with("next_run", at(1))).fire(0, 1, 1.001), ""},
		"a new expression after the clock went back": {trigger().
			write("trigger.updated", triggerID, -3.5, with("cron_schedule", "*/2 * 12 * * *", "anchor", at(-3.5), "next_run", at(2))).
			fire(0, 2, 2.001, "next_run", at(4)), ""},
		"an occurrence skipped because its catch-up window had passed": {trigger("catch_up_window", "1m", "cron_schedule", "0 0 13 * * *", "next_run", at(3600)).
			write("trigger.skipped", triggerID, 3700, skip(3600, 3600, 1, "expired", 3600+24*3600)), ""},
		"a pause and a resumption": {firedTwice().write("trigger.skipped", triggerID, 3.001, skip(3, 3, 1, "paused")).
			sameCommit("trigger.paused", triggerID, 3.001, with()).
			write("trigger.resumed", triggerID, 9.5, with("next_run", at(10))).fire(2, 10, 10.001), ""},
		"a resumption after the clock was ahead by a minute": {ahead().write("trigger.paused", triggerID, 2.5, with("reason", "the clock was ahead")).
			sameCommit("trigger.updated", triggerID, 2.5, with("decided_up_to", at(2.5))).
			sameCommit("trigger.resumed", triggerID, 2.5, with("next_run", at(3))).fire(3, 3, 3.001), ""},
		"an interval that was created while the clock was ahead": {newLog().write("trigger.created", triggerID, 60, with("name", "t", "cron_schedule", "@every 3s", "function", function,
			"active", true, "overlap", "skip", "catch_up", "latest", "catch_up_window", "24h", "anchor", at(60), "next_run", at(63))).
			write("trigger.paused", triggerID, 1, with()).
			sameCommit("trigger.updated", triggerID, 1, with("decided_up_to", at(1), "anchor", at(1))).
			sameCommit("trigger.resumed", triggerID, 1, with("next_run", at(4))).fire(0, 4, 4.001, "next_run", at(7)), ""},
		"a pause that cancels a waiting run": {trigger().fire(0, 1, 1.001).write("trigger.paused", triggerID, 1.5, with()).
			sameCommit("run.canceled", run(0), 1.5, with("run", run(0), "scheduled_for", at(1))), ""},
		"a run by hand during a pause": {firedTwice().write("trigger.paused", triggerID, 2.5, with()).
			byHand(7, 4.2).runs(7, 4.2, 4.3, 4.4), ""},
		"a second attempt during a pause": {trigger().fire(0, 1, 1.001).write("run.claimed", run(0), 1.002, attempt(0, 1, 1)).
			write("trigger.paused", triggerID, 1.5, with()).write("run.interrupted", run(0), 1.6, attempt(0, 1, 1)).
			write("run.claimed", run(0), 1.7, attempt(0, 1, 2)), ""},
		"a new expression": {firedTwice().write("trigger.updated", triggerID, 2.5, with("cron_schedule", "*/5 * * * * *", "anchor", at(2.5), "next_run", at(5))).
			fire(2, 5, 5.001, "next_run", at(10)), ""},
		"an interval of three seconds": {newLog().write("trigger.created", triggerID, 0.5, with("name", "t", "cron_schedule", "@every 3s", "function", function, "active", true,
			"overlap", "skip", "catch_up", "latest", "catch_up_window", "24h", "anchor", at(0.5), "next_run", at(3.5))).
			fire(0, 3.5, 3.501, "next_run", at(6.5)), ""},
		"one occurrence between starts_at and ends_at": {trigger("starts_at", at(2), "ends_at", at(2), "anchor", at(2), "next_run", at(2)).
			write("trigger.fired", triggerID, 2.001, without(fired(0, 2), "next_run")).
			write("node.opened", "local", 9, with()), ""},
		"jitter":                                {trigger("jitter", "500ms").fire(0, 1, 1.001, "due", at(1.4)).runs(0, 1, 1.401, 1.5), ""},
		"a run of a function without a trigger": {newLog().write("run.created", run(0), 1, with("run", run(0), "scheduled_for", at(1))).runs(0, 1, 1.1, 1.2), ""},
	}
}

func brokenTriggerLogs() map[string]triggerCase {
	return map[string]triggerCase{
		"an occurrence without an outcome":                                   {firedTwice().fire(2, 4, 4.001), "C2: trigger sts_1 has no outcome of 2026-01-01T12:00:03Z"},
		"no outcome before a pause":                                          {firedTwice().write("trigger.paused", triggerID, 3.5, with()), "C2: trigger sts_1 has no outcome"},
		"no outcome before a deletion":                                       {firedTwice().write("trigger.deleted", triggerID, 3.5, with()), "C2: trigger sts_1 has no outcome"},
		"no outcome before a new expression":                                 {firedTwice().write("trigger.updated", triggerID, 3.5, with("cron_schedule", "@hourly", "anchor", at(3.5), "next_run", at(3600))), "C2: trigger sts_1 has no outcome"},
		"no outcome at the end of the log":                                   {firedTwice().write("node.opened", "local", 9, with()), "C2: trigger sts_1 has no outcome of 2026-01-01T12:00:09Z"},
		"an occurrence with two outcomes":                                    {firedTwice().fire(2, 2, 2.2), "C2: trigger sts_1 has a second outcome of 2026-01-01T12:00:02Z"},
		"an occurrence that is fired and skipped":                            {trigger().fire(0, 1, 1.001).write("trigger.skipped", triggerID, 1.002, skip(1, 1, 1, "overlap", 2)), "C2: trigger sts_1 has a second outcome"},
		"an outcome of an old expression":                                    {firedTwice().write("trigger.updated", triggerID, 2.5, with("cron_schedule", "*/5 * * * * *", "anchor", at(2.5), "next_run", at(5))).fire(2, 3, 3.001), "C4"},
		"an outcome of an occurrence during the pause, after the resumption": {firedTwice().write("trigger.paused", triggerID, 2.5, with()).write("trigger.resumed", triggerID, 9.5, with("next_run", at(10))).fire(2, 9, 9.6), "C2: trigger sts_1 decides 2026-01-01T12:00:09Z"},
		"a claim during a pause":                                             {waiting().write("trigger.paused", triggerID, 2.5, with()).write("run.claimed", run(1), 2.6, attempt(1, 2, 1)), "C5: run " + run(1) + " is claimed"},
		"a run that waits through a pause":                                   {waiting().write("trigger.paused", triggerID, 2.5, with()), "C5: run " + run(1) + " still waits"},
		"a claim after a deletion":                                           {waiting().write("trigger.deleted", triggerID, 2.5, with()).write("run.claimed", run(1), 2.6, attempt(1, 2, 1)), "C7: run " + run(1) + " is claimed"},
		"a run that waits after a deletion":                                  {waiting().write("trigger.deleted", triggerID, 2.5, with()), "C7: run " + run(1) + " still waits"},
		"fired during a pause":                                               {firedTwice().write("trigger.paused", triggerID, 2.5, with()).fire(2, 3, 3.001), "C5"},
		"fired after a deletion":                                             {firedTwice().write("trigger.deleted", triggerID, 2.5, with()).fire(2, 3, 3.001), "C7"},
		"an active trigger without its function":                             {withFunction().write("function.deleted", "fun_1", 0.6, with()), "C7: trigger sts_1 is active"},
		"fired at a time that the schedule does not have":                    {firedTwice().fire(2, 3.5, 3.501), "C4: trigger sts_1 decides 2026-01-01T12:00:03.5Z"},
		"fired before its time":                                              {firedTwice().fire(2, 3, 2.9), "C3"},
		"fired after ends_at":                                                {trigger("ends_at", at(1)).fire(0, 1, 1.001).runs(0, 1, 1.01, 1.02).fire(1, 2, 2.001), "C4"},
		"a wrong count of skipped occurrences":                               {caughtUp(58, 56), "C8: trigger sts_1 at 8 decides 56 occurrences from 2026-01-01T12:00:03Z to 2026-01-01T12:00:59Z, there are 57"},
		"a wrong count of occurrences that a run catches up with":            {caughtUp(57, 57), "C8: trigger sts_1 at 8 catches up with 57"},
		"all missed occurrences are skipped though catch_up is latest":       {firedTwice().write("trigger.skipped", triggerID, 60.5, skip(3, 60, 58, "missed", 61)), "C8"},
		"skipped as expired within the catch-up window":                      {firedTwice().write("trigger.skipped", triggerID, 60.5, skip(3, 60, 58, "expired", 61)), "C8"},
		"fired after its catch-up window":                                    {trigger("catch_up_window", "1m").write("trigger.fired", triggerID, 70, fired(0, 1, "next_run", at(2))), "C8"},
		"fired during an earlier run":                                        {trigger().fire(0, 1, 1.001).write("run.claimed", run(0), 1.002, attempt(0, 1, 1)).fire(1, 2, 2.001), "C9: trigger sts_1 fires"},
		"a run by hand during another run":                                   {trigger().fire(0, 1, 1.001, "overlap", "skip").byHand(7, 1.5, "overlap", "skip"), "C9: trigger sts_1 fires"},
		"fired during a run by hand":                                         {trigger().byHand(7, 0.9, "overlap", "skip").fire(0, 1, 1.001, "overlap", "skip"), "C9: trigger sts_1 fires"},
		"fired with another overlap than the trigger says":                   {trigger().fire(0, 1, 1.001, "overlap", "allow"), "C9: trigger sts_1 fires at 2 by overlap"},
		"skipped because of an overlap though no run is open":                {firedTwice().write("trigger.skipped", triggerID, 3.001, skip(3, 3, 1, "overlap", 4)), "C9: trigger sts_1 skips"},
		"skipped as paused though the trigger is active":                     {firedTwice().write("trigger.skipped", triggerID, 3.001, skip(3, 3, 1, "paused")), "C2"},
		"skipped for an unknown reason":                                      {firedTwice().write("trigger.skipped", triggerID, 3.001, skip(3, 3, 1, "tired", 4)), "no reason"},
		"a wrong next_run":                                                   {trigger().fire(0, 1, 1.001, "next_run", at(3)), "C4: trigger sts_1 at 2 names"},
		"a next_run of a schedule that never fires":                          {newLog().write("trigger.created", triggerID, 0.5, with("cron_schedule", "0 0 30 2 *", "active", true, "anchor", at(0.5), "next_run", at(9))), "C4"},
		"a wrong anchor":                                                     {trigger("anchor", at(0.2)), "C4"},
		"a run in another partition":                                         {firedTwice().fire(2, 3, 3.001, "run", "run_"+run(2)[4:]+"x"), "L7"},
		"a run that fires twice":                                             {firedTwice().fire(1, 3, 3.001), "a second time"},
		"fired with another function":                                        {firedTwice().fire(2, 3, 3.001, "function", map[string]any{"id": "fun_2"}), "fires fun_2"},
		"a run that was never created":                                       {newLog().runs(0, 1, 1.1, 1.2), "never created"},
		"a claim before the end of the jitter":                               {trigger("jitter", "500ms").fire(0, 1, 1.001, "due", at(1.4)).runs(0, 1, 1.39, 1.5), "C3"},
		"a longer jitter than the trigger says":                              {firedTwice().fire(2, 3, 3.001, "due", at(3.4)), "C3"},
		"a skipped attempt":                                                  {trigger().fire(0, 1, 1.001).write("run.claimed", run(0), 1.1, attempt(0, 1, 2)), "R3"},
		"a retry before its time": {trigger().fire(0, 1, 1.001).write("run.claimed", run(0), 1.1, attempt(0, 1, 1)).
			write("run.retry_scheduled", run(0), 1.2, with("run", run(0), "scheduled_for", at(1), "attempt", 1, "executor", "local", "retry_at", at(1.8))).
			write("run.claimed", run(0), 1.7, attempt(0, 1, 2)), "C3"},
		"a run that ends twice": {firedTwice().write("run.failed", run(1), 2.5, attempt(1, 2, 1)), "R4"},
		"a run that still waits after a pause and a resumption in one commit": {waiting().write("trigger.paused", triggerID, 2.5, with()).
			sameCommit("trigger.resumed", triggerID, 2.6, with("next_run", at(3))), "C5: run " + run(1) + " still waits"},
		"fired again without a resumption, after the clock was ahead": {ahead().fire(3, 3, 3.001), "C2: trigger sts_1 has a second outcome of 2026-01-01T12:00:03Z"},
		"occurrences that count again without a resumption": {ahead().write("trigger.paused", triggerID, 2.5, with()).
			sameCommit("trigger.updated", triggerID, 2.5, with("decided_up_to", at(2.5))), "C2: trigger sts_1 counts occurrences again"},
		"occurrences that count again for an active trigger": {ahead().
			write("trigger.updated", triggerID, 2.5, with("decided_up_to", at(2.5), "next_run", at(3))), "while it is active"},
		"past occurrences that count again": {ahead().write("trigger.paused", triggerID, 2.5, with()).
			sameCommit("trigger.updated", triggerID, 2.5, with("decided_up_to", at(1.5))).
			sameCommit("trigger.resumed", triggerID, 2.5, with("next_run", at(3))), "not those after the event's time"},
		"occurrences that count again though the clock was right": {firedTwice().write("trigger.paused", triggerID, 1.5, with()).
			sameCommit("trigger.updated", triggerID, 1.5, with("decided_up_to", at(1.5))).
			sameCommit("trigger.resumed", triggerID, 1.5, with("next_run", at(2))), "the clock was not ahead"},
		"paused twice": {firedTwice().write("trigger.paused", triggerID, 2.4, with()).write("trigger.paused", triggerID, 2.5, with()), "R1"},
	}
}

// The judge reports each planted error of a trigger, and nothing in a valid log.
func keyedTriggerLogs() map[string]triggerCase {
	second := with("name", "t", "key", "k", "cron_schedule", "@yearly", "function", function, "active", false, "anchor", at(0.7))
	return map[string]triggerCase{
		"the key of a deleted trigger": {trigger("key", "k").write("trigger.deleted", triggerID, 0.6, with()).write("trigger.created", "sts_2", 0.7, second), ""},
		"the key of another trigger":   {trigger("key", "k").write("trigger.created", "sts_2", 0.7, second), "K1: trigger sts_2 is created at 2 with the key"},
		"an update of a key":           {trigger("key", "k").write("trigger.updated", triggerID, 0.7, with("key", "l", "next_run", at(1))), "K1: belfry.trigger.updated at 2 changes the key"},
	}
}

func TestTheJudgeOfTriggers(t *testing.T) {
	cases := validTriggerLogs()
	maps.Copy(cases, brokenTriggerLogs())
	maps.Copy(cases, keyedTriggerLogs())
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			v := check.Log(c.log.render())
			v.AllDecided(time.Time{})
			v.AllResolved()
			wantViolation(t, v, c.want)
		})
	}
}

// withFunction returns a log with a trigger and its function.
func withFunction() *logBuilder {
	return trigger().write("function.created", "fun_1", 0.55, with("version", 1))
}

func without(data map[string]any, field string) map[string]any {
	delete(data, field)
	return data
}

// waiting returns a log in which run 1 waits for its claim.
func waiting() *logBuilder {
	return trigger().fire(0, 1, 1.001).runs(0, 1, 1.002, 1.1).write("trigger.fired", triggerID, 2.001, fired(1, 2)).
		write("node.opened", "local", 2.002, with())
}

// The judge reports a wrong revision, prev or partition of a trigger's event.
func TestTheJudgeOfChains(t *testing.T) {
	for name, c := range map[string]struct {
		old, replacement, want string
	}{
		"a revision":  {`"revision":3`, `"revision":4`, "L6"},
		"a prev":      {`"prev":2`, `"prev":1`, "L6"},
		"a partition": {fmt.Sprintf(`"partition":%d`, check.Partition(triggerID)), `"partition":3`, "L7: belfry.trigger.created"},
	} {
		t.Run(name, func(t *testing.T) {
			log, planted := firedTwice().render(), false
			for n := range log {
				if body := strings.Replace(string(log[n].Body), c.old, c.replacement, 1); !planted && body != string(log[n].Body) {
					log[n].Body, planted = []byte(body), true
				}
			}
			if !planted {
				t.Fatalf("the log has no %s to replace", c.old)
			}
			wantViolation(t, check.Log(log), c.want)
		})
	}
}
