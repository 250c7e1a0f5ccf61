package effects_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// awaitAttention returns the entry of a function as soon as its message has some words.
func (n *node) awaitAttention(function, words string) (found api.Attention) {
	n.t.Helper()
	wait.Until(n.t, function+" needs attention: "+words, func() bool {
		for _, found = range ask[api.FailuresView](n, "run.failures", fields{"overdue_after": "1ms"}).Attention {
			if found.Function.Name == function && strings.Contains(found.Message, words) {
				return true
			}
		}
		return false
	})
	return found
}

func (n *node) shellEnv() []string {
	return append(os.Environ(), "PROGRAM="+n.process.Program, "BELFRY_NATS="+n.process.URL)
}

// paste runs a line in a shell, as a user would.
func (n *node) paste(line string) string {
	n.t.Helper()
	cmd := exec.CommandContext(wait.Context(n.t), "sh", "-c", `belfry() { "$PROGRAM" "$@"; }; `+line)
	cmd.Env = n.shellEnv()

	out, err := cmd.CombinedOutput()
	if err != nil {
		n.t.Fatalf("%s: %v: %s", line, err, out)
	}
	return string(out)
}

// followRemedy pastes the remedy of an entry, and waits until a function has written a line.
func (n *node) followRemedy(function, words, line string) {
	n.t.Helper()
	remedy := n.awaitAttention(function, words).Remedy
	if shown := n.paste("belfry run failures --overdue-after 1ms"); !strings.Contains(shown, remedy) {
		n.t.Errorf("run failures does not show %s:\n%s", remedy, shown)
	}

	n.setFlag(function)
	n.paste(remedy)
	wait.Until(n.t, "the remedy leads to "+line, func() bool { return slices.Contains(n.notes(), line) })
}

func TestTheRemedyOfOverdueRunsStartsThem(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	n := startNode(t)

	const shop = `-it's $a "shop"`
	n.function("grouped", "note(n)")
	n.do("limit.create", fields{"name": "shops", "functions": []string{"grouped"}, "group_by": "data.n"})
	n.do("limit.pause", fields{"id": "shops", "group": shop})
	n.item("grouped", shop)
	n.followRemedy("grouped", "a group", shop)

	n.do("limit.pause", fields{"id": "shops"})
	n.item("grouped", "limit")
	n.followRemedy("grouped", "is paused", "limit")

	n.function("api", "if not flag('api'): raise valstorm.Snooze(after='1h')\nnote(n)")
	n.item("api", "snoozer")
	n.awaitAttention("api", "function is snoozed")
	n.item("api", "other")
	n.followRemedy("api", "function is snoozed", "other")
	n.followRemedy("api", "has snoozed", "snoozer")

	n.function("keyed", "if not flag('keyed'): valstorm.wait_for('never')\nnote('keyed')")
	n.do("rule.create", fields{"name": "r", "subject": "order", "function": "keyed", "key": "k", "again": "add", "one_at_a_time": true})
	n.do("message.send", fields{"subject": "order"})
	n.do("message.send", fields{"subject": "order"})
	n.awaitAttention("keyed", "waits for a signal")
	n.do("rule.pause", fields{"id": "r"})
	n.paste(n.awaitAttention("keyed", `rule "r" is paused`).Remedy)
	n.followRemedy("keyed", "waits for a signal", "keyed")

	n.function("gpu", "note(n)")
	n.do("function.update", fields{"id": "gpu", "pool": "gpu"})
	n.item("gpu", "too late", fields{"start_within": "1s"})
	expired := n.awaitAttention("gpu", "start_within")
	n.paste("belfry item create --name unwanted --function gpu --in 1h && belfry item cancel unwanted")
	if listed := n.paste(expired.Remedy); strings.Count(listed, "Canceled") != 1 || strings.Contains(listed, "unwanted") {
		t.Errorf("%s lists %s", expired.Remedy, listed)
	}
	n.paste("belfry run resolve " + expired.ID)

	run := n.item("gpu", "executor")
	executor := exec.Command("sh", "-c", `belfry() { exec "$PROGRAM" "$@"; }; `+n.awaitAttention("gpu", "no executor").Remedy)
	executor.Env = append(n.shellEnv(), "BELFRY_EXEC_CREDENTIALS="+filepath.Join(n.process.Dir, "executors.key"))
	executor.Stderr = t.Output()
	n.must(executor.Start())
	defer executor.Wait()
	defer executor.Process.Signal(os.Interrupt)
	n.awaitEnd(run)

	if shown := n.paste("belfry run failures --overdue-after 1ms"); strings.Contains(shown, "remedy") {
		t.Errorf("after all remedies, run failures shows %s", shown)
	}
}

func TestTheRemedyOfATriggerRunsItsOccurrences(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	n := startNode(t)

	n.function("hangs", "if not flag('hangs'): valstorm.wait_for('never')\nnote('tick')")
	n.do("trigger.create", fields{"name": "tick", "function": "hangs", "cron_schedule": "@every 1s"})
	n.followRemedy("hangs", "waits for a signal", "tick")
	n.do("trigger.delete", fields{"id": "tick"})

	n.function("report", "note(valstorm.run.scheduled_for.day)\nawait_flag('go')")
	n.do("trigger.create", fields{"name": "june", "function": "report", "cron_schedule": "0 3 * 6 *", "ends_at": "2021-01-01T00:00:00Z"})
	n.do("trigger.backfill", fields{"id": "june", "from": "2020-06-01", "to": "2020-06-03"})
	wait.Until(t, "the first day runs", func() bool { return slices.Contains(n.notes(), "1") })
	changed := ask[api.Trigger](n, "trigger.update", fields{"id": "june", "cron_schedule": "0 4 * 6 *"})
	n.setFlag("go")
	n.awaitEnd(changed.Backfill.Run)
	remedy := n.awaitAttention("report", "ended after 1 of 3").Remedy
	n.paste(remedy + " --wait")
	n.paste("! " + remedy)

	n.must(n.process.Stop())
	n.process.Args = append(n.process.Args, "--hold")
	n.process.Start()
	n.client = n.process.Client(api.Admin)
	n.function("held", "note(n)")
	n.item("held", "resumed")
	n.followRemedy("held", "recovery mode", "resumed")

	if days := slices.DeleteFunc(n.notes(), func(line string) bool { return len(line) > 1 }); !slices.Equal(days, []string{"1", "2", "3"}) {
		t.Errorf("the reports are for the days %v, want each once", days)
	}
}

func TestTheRemedyOfASnoozeKeepsTheRunAndCanBePastedTwice(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	n := startNode(t)
	const snooze = "if not flag('ok'): raise valstorm.Snooze(after='1h', hold=None)\n"

	n.function("called", snooze+"note('call')")
	n.function("order", snooze+"if n == 'charge' and valstorm.wait_for('go') is None: note('unapproved')\nnote(n)")
	n.function("caller", "valstorm.call('called')\nnote('caller')")
	n.do("rule.create", fields{"name": "r", "subject": "order", "function": "order", "key": "k", "again": "add", "one_at_a_time": true})
	n.do("message.send", fields{"subject": "order", "data": fields{"n": "charge"}})
	n.do("message.send", fields{"subject": "order", "data": fields{"n": "refund"}})
	caller := n.item("caller", "")
	ofCall := n.awaitAttention("called", "has snoozed").Remedy
	ofOrder := n.awaitAttention("order", "has snoozed").Remedy
	n.setFlag("ok")

	n.paste(ofCall)
	n.awaitEnd(caller)
	n.paste("! " + ofCall)

	n.paste(ofOrder)
	n.awaitAttention("order", "waits for a signal; send it, or cancel")
	n.paste("! " + ofOrder)
	n.do("run.signal", fields{"key": "k", "name": "go"})
	wait.Until(t, "the refund runs", func() bool { return slices.Contains(n.notes(), "refund") })

	if got, want := n.notes(), []string{"call", "caller", "charge", "refund"}; !slices.Equal(got, want) {
		t.Errorf("the journal has %q, want %q", got, want)
	}
}
