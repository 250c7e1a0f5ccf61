package cluster_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/testing/internal/examples"
	"github.com/belfryhq/belfry/testing/setting"
)

// addsBackup creates a trigger named backup that does not fire by itself. It fails if its data says so.
func (r *manualReader) addsBackup() {
	r.t.Helper()
	r.save("job.py", "def execute(current_user, fail=False, **kwargs):\n    if fail:\n        raise OSError('<disk> is full')\n    return {'rows': 7}\n")
	r.types("belfry function create --name A --file job.py && belfry trigger create --name backup --cron '@every 3000d' --function A", "")
}

// hearsOfTheBackup checks the rules "failures" and "backup late".
func (r *manualReader) hearsOfTheBackup() {
	r.t.Helper()
	r.types("belfry item count --key backup --status Queued --due-after +25h --due-before +27h", "^1\n")
	const fails = `! belfry trigger run backup --data '{"fail": true}' --wait`
	r.types(fails, "")
	r.hears(`^/slack .*"failures: backup failed\\nOSError: &lt;disk&gt; is full\\n.* UTC\\nhttp://.*/runs/run_`)
	r.types(fails+"; "+fails+"; belfry item update --key failures --in 0s", "")
	r.hears(`"failures: backup failed, 2 times in a row \(and 1 more for this rule\)\\n`)

	r.types(`belfry rule update "backup late" --after 1s && belfry trigger run backup --wait`, "")
	r.hears(`"backup late: backup has not succeeded for 1s\\nLast success: `)
	r.mu.Lock()
	r.received = slices.DeleteFunc(r.received, func(text string) bool { return strings.Contains(text, "backup late") })
	r.mu.Unlock()
	r.types("belfry run logs --key backup --follow && belfry run retry --key backup --repeat --wait", "")
	r.hears(`"backup late: backup has not succeeded for 1s\\nLast success: `) // a repetition says the same
}

// The commands of rules.md work as printed.
func TestTheManualOfRules(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := newManualReader(t)
	r.follows("rules.md")
	r.types("belfry item list --key 'lead/*'", `(?s)lead/43 +Queued.*lead/42 +Canceled`)
	r.types("! belfry run logs --key lead/43 2>&1", "is Queued and has not begun: see belfry item get")
	r.types("belfry item update --key lead/43 --in 0s >/dev/null && belfry run logs --key lead/43 --follow", "send a mail to eve@example.com")
	const twin = `belfry rule create --name twin --subject other --function "follow up" --again add 2>&1 --key `
	r.types("! "+twin+"lead/event.id", "between two braces")
	r.types(twin+"'lead/{{ event.id }}'", `the rule "follow up" uses this key too`)

	// The page leaves the functions of its chain to the reader.
	r.save("extract.py", "def execute(current_user, **data):\n    return {'rows': 7}\n")
	r.types("belfry function create --name extract --file extract.py && belfry function create --template webhook --name load", "")
	for _, commands := range examples.InLanguage(examples.Page(t, "rules.md"), "sh") {
		r.types(commands, "")
	}

	r.types("belfry function run extract --wait", "")
	r.hears(`^/hook .*"rule": "extract, then load".*"data": \{"rows": 7\}`)
}

// The commands of notifications.md work as printed.
func TestTheManualOfNotifications(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := newManualReader(t)
	r.addsBackup()
	r.follows("notifications.md")
	r.hears(`^/slack \{"text": "This is a test message from Belfry."`)
	r.hears(`^/hook .*"text": "This is a test message from Belfry."`)
	r.hears(`(?s)To: team@example.com\nSubject: This is a test message from Belfry.\n`)
	r.hears(`(?s)To: ann@example.com\n.*Subject: Welcome\n`)
	r.hears(`(?s)Content-Type: text/csv\n.*filename="sales.csv"`)
	r.hears(`^/slack \{"text": "Smith &amp; Sons has paid 1200 EUR"`)
	r.types(`! belfry function run "slack sales" --test 2>&1`, "the test has failed: VariableMissing.*SLACK_SALES_URL")
	r.hearsOfTheBackup()
	r.hears(`^/teams .*"TextRun", "text": "to Teams: backup failed"`)
	r.hears(`^/pagerduty .*"trigger", "dedup_key": "sts_.*"summary": "page: backup failed"`)
	r.hears(`^/pagerduty .*"resolve", "dedup_key": "sts_`)

	r.types(`! belfry trigger run backup --data '{"fail": true}' --wait`, "")
	r.types(`! belfry item create --name once --in 0s --function A --data '{"fail": true}' --wait`, "")
	r.types("belfry item update --key failures --in 0s", "")
	r.hears(`^/slack .*\\nAffected: schedule backup, function A"`)

	r.hears(`"works again: backup completed\\n`)
	r.types(`belfry message send shop.order.paid --data '{"amount": 1200}'`, "large order")
	r.hears(`"broken rules: large order failed\\nRuleFailed: data: the message has no event.customer`)
}

// What people type stays text, and errors say what is wrong without the address.
func TestReadyFunctionsWithOddInputAndRefusals(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := newManualReader(t)
	r.types("for name in slack email webhook; do belfry function create --template $name; done", "")
	r.types(`belfry function run slack --wait --data '{"type": "belfry.x", "time": 5, "who": "<!channel>"}'`, "sent")
	r.hears(`"A message from Belfry\\ntype: belfry.x\\ntime: 5\\nwho: &lt;!channel&gt;"`)
	r.types(`belfry function run email --wait --data '{"text": "Hi\rBcc: eve@example.com", "to": "eve@example.com"}'`, "sent")
	r.hears(`\nTo: team@example.com\nSubject: Hi Bcc: eve@example.com\nDate: `)

	r.types(`belfry rule create --name done --subject 'belfry.feed.run.*.completed' --key done --again add --at-most-every 2s --when 'event.name == "webhook"' --function slack`, "")
	r.types("belfry function run webhook --wait && belfry function run webhook --wait", "sent")
	r.types("until belfry item count --key done --status Completed | grep -x 2; do sleep 0.05; done", "")
	r.mu.Lock()
	if got := strings.Join(r.received, "\n"); strings.Count(got, "done: webhook completed") != 2 {
		t.Errorf("the messages are %s, want two that say completed: an item that at_most_every delays is no alarm", got)
	}
	r.mu.Unlock()

	r.status.Store(http.StatusNotFound)
	r.types("! belfry function run webhook --wait 2>&1", `Fail: the server of WEBHOOK_URL answered 404 Not Found: cannot POST /hook\?token=\*\*\*: check`)
	r.status.Store(http.StatusServiceUnavailable)
	r.types("! belfry function run webhook --test 2>&1", "the test has failed: Fail: .* answered 503")
	r.types("belfry function run webhook --key later >/dev/null && belfry run logs --key later --attempt 1 --follow 2>&1 && belfry run get --key later", `(?s)Retry: .* answered 503.*retry_at`)
}
