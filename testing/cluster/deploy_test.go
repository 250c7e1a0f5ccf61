package cluster_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// shop is an empty project with the function bill. The log is verified at the end of the test.
func shop(t *testing.T) *repo {
	t.Helper()
	setting.Long(t)
	t.Parallel()

	r := newRepo(t, start(cluster.New(t)), map[string]string{"bill.py": inBlock("")})
	t.Cleanup(func() { r.run(0, "audit verify") })
	return r
}

func (r *repo) manifest(lines ...string) {
	r.write("belfry.toml", "project = 'shop'\n"+strings.Join(lines, "\n"))
}

func (r *repo) removeFile(name string) {
	if err := os.Remove(filepath.Join(r.dir, name)); err != nil {
		r.t.Fatal(err)
	}
}

// withBody makes the file of a function from its statements.
func withBody(lines ...string) string {
	return strings.Replace(inBlock(""), "return 1", "import valstorm\n    "+strings.Join(lines, "\n    "), 1)
}

func (r *repo) wantCount(kind string, want int) {
	r.t.Helper()
	if got := len(r.list(kind)); got != want {
		r.t.Fatalf("there are %d of %s, want %d", got, kind, want)
	}
}

func TestAReplacedRuleKeepsItsItemsAndComesBackWithARollback(t *testing.T) {
	const rule = "rule = [{name = '%s', subject = 'paid', function = 'bill', after = '1h'}]"
	r := shop(t)

	for sent, name := range []string{"old", "new", "old"} {
		r.manifest(fmt.Sprintf(rule, name))
		r.run(0, "apply . --prune")
		r.run(0, "message send paid")

		r.wantCount("item", sent+1)
		r.has("rule", "old", "changed_by_hand", "null")
	}
	r.has("rule", "old", "open", "2")
	r.has("rule", "new", "open", "1")

	r.run(0, "item cancel new")
	r.run(0, "apply .", `deleted rule "new"`)
	r.run(0, "apply .", "shop: 2 unchanged")
}

func TestARollbackKeepsWhatAFutureItemNeeds(t *testing.T) {
	const limit = "limit = [{name = 'api', functions = [%s], rate = '1/1m'}]"
	r := shop(t)
	r.write("bill.py", withBody("return 'new code'"))
	r.write("remind.py", withBody("valstorm.call('sms')"))
	r.write("sms.py", inBlock(""))
	r.manifest(fmt.Sprintf(limit, "'bill', 'sms'"))
	r.run(0, "apply .")
	r.run(0, "item create --name later --in 1h --function remind")
	limited := r.field("limit", "api", "functions")

	r.write("bill.py", withBody("return 'old code'"))
	r.removeFile("remind.py")
	r.removeFile("sms.py")
	r.manifest(fmt.Sprintf(limit, "'bill'"))
	r.run(0, "apply . --prune --dry-run", "2 to retain")
	r.run(0, "apply . --prune", "2 retained", "unfinished items", `"remind" may still call it`)

	r.run(0, "function run bill --wait", "old code")
	r.has("limit", "api", "functions", limited)
	r.has("limit", "api", "changed_by_hand", "null")

	r.run(0, "item cancel later")
	r.run(0, "apply .", "1 updated, 2 deleted")
	r.run(0, "apply .", "shop: 2 unchanged")
}

func TestThePlanNamesRulesThatFallSilentAndBackfillsThatEnd(t *testing.T) {
	const (
		fixed = `limit = [{name = 'api', functions = ['bill']}]
rule = [{name = 'alarm', subject = 'belfry.feed.run.*.failed', when = 'event.trigger.name == "nightly"', function = 'bill'}]`
		trigger  = "trigger = [{%s, function = 'bill', calendar = 'days', ends_at = '2025-12-31T00:00:00Z'}]"
		nightly  = "name = 'nightly', cron_schedule = '0 3 * * *'"
		calendar = "calendar = [{name = 'days', dates = [%s]}]"
		ends     = `the backfill of the schedule "nightly" ends`
	)
	r := shop(t)
	release := func(fields, dates string) {
		r.manifest(fixed, fmt.Sprintf(trigger, fields), fmt.Sprintf(calendar, dates))
	}

	release(nightly, "")
	r.run(0, "apply .")
	r.run(0, "limit pause api")
	r.run(0, "trigger backfill nightly --from 2025-01-01 --to 2025-01-10")

	release(nightly, "2099-01-05")
	if out := r.run(0, "apply . --dry-run"); strings.Contains(out, "effect") {
		t.Errorf("a holiday in 2099 has an effect:\n%s", out)
	}

	release(nightly, "2025-01-05")
	r.run(0, "apply . --dry-run", ends)

	release("name = 'daily', was = 'nightly', cron_schedule = '0 4 * * *'", "")
	for _, line := range []string{"apply . --dry-run", "apply ."} {
		r.run(0, line, ends, `the rule "alarm" refers to the schedule "nightly"`)
	}
}

func TestApplyBreaksAWaitingRunOnlyWhenToldTo(t *testing.T) {
	r := shop(t)
	r.manifest()
	r.write("order.py", withBody("import valstorm.client", "valstorm.wait_for('go')", "valstorm.call('bill')"))
	r.run(0, "apply .")
	r.run(0, "function run order")
	wait.Until(t, "the run waits", func() bool { return r.list("run")[0]["waiting"] != nil })

	r.write("order.py", inBlock(""))
	r.removeFile("bill.py")
	r.run(0, "apply . --prune --dry-run", `unfinished runs of the function "order" may still call it`)

	r.write("charge.py", inBlock("was = 'bill'"))
	r.refuses("apply . --dry-run", "--break-waiting")
	r.refuses("apply . --overwrite", "--break-waiting")
	r.run(0, "apply . --break-waiting", "may no longer find it")
}

func TestAReplacedTriggerKeepsItsQueuedRun(t *testing.T) {
	const (
		limit   = "limit = [{name = 'api', functions = ['bill']}]"
		trigger = "trigger = [{name = '%s', function = 'bill', cron_schedule = '@every 1000h'}]"
	)
	r := shop(t)
	r.manifest(limit, fmt.Sprintf(trigger, "old"))
	r.run(0, "apply .")
	r.run(0, "limit pause api")
	r.run(0, "trigger run old")

	r.manifest(limit, fmt.Sprintf(trigger, "new"))
	r.run(0, "apply . --prune", `retained trigger "old"`)
	r.run(0, "apply .", `retained trigger "old"`)
	r.has("trigger", "old", "next_run", "null")

	r.manifest(limit, fmt.Sprintf(trigger, "old"))
	r.run(0, "apply . --prune", `deleted trigger "new"`)
	r.has("trigger", "old", "ends_at", "null")

	r.manifest(limit)
	r.run(0, "apply . --prune", "cancels its 1 queued run")
}

func TestChangedCodeFindsNewAutomationsAndLimits(t *testing.T) {
	r := shop(t)
	r.manifest("limit = [{name = 'api', functions = ['bill']}]")
	r.run(0, "apply .")

	r.write("sms.py", inBlock(""))
	r.write("fax.py", inBlock(""))
	r.write("bill.py", withBody("valstorm.call('send')"))
	r.manifest("limit = [{name = 'api', functions = ['fax']}, {name = 'new', functions = ['sms', 'bill']}]",
		"automation = [{name = 'send', steps = [{name = 's', function = 'sms'}]}]")

	cut := errors.New("cut off")
	err := r.applyWith(func() error {
		if r.field("function", "bill", "version") != "1" {
			return cut
		}
		return nil
	})
	if !errors.Is(err, cut) {
		t.Fatal(err)
	}
	r.run(0, "automation get send")
	r.run(0, "limit get api", "bill", "fax")
	r.run(0, "limit get new", "sms")

	r.run(0, "apply .", "2 updated")
	r.run(0, "limit get new", "sms", "bill")
	r.run(0, "apply .", "shop: 6 unchanged")
}

func TestALargeDeployIsSplitAndRulesSeeEachTriggerOnce(t *testing.T) {
	const triggers = 600
	r := shop(t)
	r.write("alarm.py", inBlock("[[tool.belfry.rule]]", "subject = 'belfry.feed.trigger.*.created'", "after = '1h'"))

	tables := []string{"calendar = [{name = 'days'}]", "limit = [{name = 'api', functions = ['bill']}]"}
	for n := range triggers {
		tables = append(tables, fmt.Sprintf("[[trigger]]\nname = 't%d'\nfunction = 'bill'\ncalendar = 'days'\ncron_schedule = '@every 1000h'", n))
	}
	r.manifest(tables...)
	r.run(0, "apply .", "605 created", "commits")
	wait.Until(t, "each trigger has one alarm", func() bool { return r.field("rule", "alarm", "open") == fmt.Sprint(triggers) })

	r.write("alarm.py", inBlock(""))
	r.write("belfry.toml", strings.ReplaceAll(r.read("belfry.toml"), "name = 't", "name = 'other"))
	r.run(1, "apply . --prune", "--allow-split", "nothing was stored")
	r.run(0, "apply . --prune --allow-split", "600 created", "600 deleted")

	r.manifest()
	r.removeFile("bill.py")
	r.run(0, "apply . --prune", "603 deleted")
}

func TestAWaitingRunFollowsTheRollbackOfARename(t *testing.T) {
	r := shop(t)
	r.manifest()
	r.write("bill.py", inBlock("was = 'first'"))
	r.run(0, "apply .")

	r.write("bill.py", inBlock("name = 'charge'", "was = 'bill'"))
	r.write("order.py", withBody("valstorm.wait_for('go')", "valstorm.call('charge')", "valstorm.schedule(name='later', function='charge', after='1h')"))
	r.run(0, "apply .")
	r.run(0, "function run order")
	wait.Until(t, "the run waits", func() bool { return r.list("run")[0]["waiting"] != nil })
	run := r.list("run")[0]["id"].(string)

	r.write("bill.py", inBlock("was = 'first'"))
	r.run(0, "apply .", "their calls follow the rename")
	r.removeFile("bill.py")
	r.run(0, "apply . --prune", `retained function "bill"`)

	r.run(0, "run signal "+run+" go")
	wait.Until(t, "the run completes", func() bool { return r.field("run", "order", "status") == `"Completed"` })
	r.wantCount("item", 1)
}

func TestARollbackGetsPastReusedNames(t *testing.T) {
	const automation = "automation = [{name = 'bill', steps = [{name = 's', function = 'charge'}]}]"
	r := shop(t)
	r.manifest()
	r.run(0, "apply .")

	r.removeFile("bill.py")
	r.write("charge.py", inBlock("was = 'bill'"))
	r.run(0, "apply .")

	r.write("charge.py", inBlock(""))
	r.write("bill.py", withBody("return 'rolled back'"))
	r.write("order.py", withBody("return valstorm.call('bill')"))
	r.run(0, "apply .")
	r.run(0, "item create --name later --in 1h --function bill")

	r.removeFile("bill.py")
	r.write("charge.py", inBlock("was = 'bill'"))
	r.manifest(automation)
	r.run(0, "apply . --prune", `so that calls reach the automation "bill"`)
	if out := r.run(0, "function run order --wait"); strings.Contains(out, "rolled back") {
		t.Errorf("the retained function gets the call:\n%s", out)
	}
}

func TestADeployKeepsPausesByHand(t *testing.T) {
	const (
		rule   = "rule = [{name = '%s', subject = 'paid', function = 'bill', after = '1h'}]"
		limits = "limit = [{name = 'a', functions = ['%s']}, {name = 'b', functions = ['%s']}]"
	)
	r := shop(t)
	r.write("mail.py", inBlock(""))
	for _, name := range []string{"old", "new"} {
		r.manifest(fmt.Sprintf(rule, name), fmt.Sprintf(limits, "bill", "mail"))
		r.run(0, "apply . --prune")
		r.run(0, "message send paid")
	}

	r.run(0, "rule pause new")
	r.run(0, "limit pause a")
	r.run(0, "limit pause b --until +1h")
	r.manifest(fmt.Sprintf(rule, "old"), fmt.Sprintf(limits, "mail", "bill"))
	r.refuses("apply . --prune", "pause it too", `the limit "a" is paused`, "2 faults")
	r.run(0, "apply . --prune --release-paused", "its items wait for belfry rule resume")
}

func TestReplacingATriggerLosesNoWaitingOccurrence(t *testing.T) {
	const (
		limit   = "limit = [{name = 'api', functions = ['bill']}]"
		trigger = "trigger = [{name = '%s', function = 'bill', cron_schedule = '@every 1s', overlap = 'queue', catch_up = 'all'}]"
	)
	r := shop(t)
	r.manifest(limit)
	r.run(0, "apply .")
	r.run(0, "limit pause api")
	r.manifest(limit, fmt.Sprintf(trigger, "old"))
	r.run(0, "apply .")

	wait.Until(t, "the first run is queued", func() bool { return len(r.list("run")) > 0 })
	next, err := time.Parse(`"`+time.RFC3339+`"`, r.field("trigger", "old", "next_run"))
	if err != nil {
		t.Fatal(err)
	}
	wait.Until(t, "an occurrence waits", func() bool { return time.Now().After(next) })

	r.manifest(limit, fmt.Sprintf(trigger, "new"))
	r.refuses("apply . --prune", "waiting due time", "--break-waiting")
	r.run(0, "apply . --prune --break-waiting", "may overlap")
}

func TestRollbacksOverARenameThatTheNodeHasNotSeen(t *testing.T) {
	const (
		before  = "name = 'old'"
		renamed = "name = 'new', was = 'old'"
		tidied  = "name = 'new'"
	)

	for name, c := range map[string]struct {
		releases []string
		rules    int
	}{
		"the rule is created with was":    {[]string{renamed, before, renamed}, 1},
		"the rule is created without was": {[]string{tidied, before, renamed}, 2},
	} {
		t.Run(name, func(t *testing.T) {
			r := shop(t)

			for sent, names := range c.releases {
				r.manifest("rule = [{" + names + ", subject = 'paid', function = 'bill', after = '1h'}]")
				r.run(0, "apply . --prune")
				r.run(0, "message send paid")
				r.wantCount("item", sent+1)
			}

			r.wantCount("rule", c.rules)
		})
	}
}

func TestApplyEndsASnoozeWithNewCode(t *testing.T) {
	setting.Long(t)
	r := shop(t)
	r.manifest()
	r.write("lib.py", "N = 1\n")
	r.write("bill.py", `# /// script
# [tool.belfry]
# include = ["lib.py"]
# ///
import valstorm
def execute(current_user, busy=False, **kwargs):
    if busy:
        raise valstorm.Snooze(after="1h")
`)
	r.run(0, "apply .")

	for _, change := range []struct{ name, file, text string }{
		{"code", "bill.py", r.read("bill.py") + "# fixed\n"},
		{"rollback", "bill.py", r.read("bill.py")},
		{"include", "lib.py", "N = 2\n"},
	} {
		r.run(0, `function run bill --data {"busy":true}`)
		wait.Until(t, "the run snoozes", func() bool { return r.list("run")[0]["retry_at"] != nil })
		r.run(0, "item create --function bill --in 0s --name "+change.name)
		r.run(0, "apply .", "unchanged")
		r.run(0, "item get "+change.name, "a snooze blocks it")

		r.write(change.file, change.text)
		r.run(0, "apply .", "1 updated")
		wait.Until(t, "the item "+change.name+" completes", func() bool { return r.field("item", change.name, "status") == `"Completed"` })
	}
}

func TestPruneNamesTheCallersThatStay(t *testing.T) {
	const warning = `the function "order" may still call it`
	r := shop(t)
	r.manifest()
	r.write("order.py", withBody("valstorm.call('bill')"))
	r.write("tidy.py", withBody("valstorm.call('bill')"))
	r.run(0, "apply .")
	r.run(0, "function run tidy --wait")
	r.run(0, "function callers bill", "order", "tidy")

	r.removeFile("bill.py")
	r.write("tidy.py", inBlock(""))
	r.write("late.py", withBody("valstorm.call('bill')"))
	for _, flags := range []string{" --dry-run", ""} {
		out := r.run(0, "apply . --prune"+flags, warning, `the function "late" may still call it`)
		if strings.Contains(out, `"tidy" may`) {
			t.Errorf("a call that the deploy removes has a warning: %s", out)
		}
	}
}
