package template_test

import (
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/testing/setting"
)

const (
	ofSync        = `{"name":"Sync","trigger":{"id":"sts_1","name":"Sync"},"time":"2026-01-05T06:00:00.000Z","link":"http://belfry/runs/1","failures_in_a_row":1,`
	syncFailed    = ofSync + `"type":"belfry.run.failed","error":{"type":"OSError","message":"[a](b)"}}`
	syncRecovered = ofSync + `"type":"belfry.run.completed","recovered":true}`

	// Each field that may have an argument or the result has the code 493817.
	payCompleted = `{"type":"belfry.item.completed","name":"pay 493817","key":"pay/493817","result":"493817","function":{"name":"pay"},"trigger":null,` +
		`"called_by":{"run":"run_2","name":"order 493817"},"time":"2026-01-05T06:00:00.000Z","link":"http://belfry/runs/1","failures_in_a_row":0}`

	payFailed = `{"run":"run_1","function":"pay","title":"pay","attempts":1,"first_scheduled_for":"2026-01-05T06:00:00.000Z","error":{"type":"OSError","message":"down"}}`
)

// installWithReceiver returns a template whose requests go to a server of the test, and the body of the last one.
func installWithReceiver(t *testing.T, name string) (f ready, body *atomic.Value) {
	t.Helper()
	body = new(atomic.Value)
	url := serve(t, func(w http.ResponseWriter, r *http.Request) {
		read, _ := io.ReadAll(r.Body) // the test compares it
		body.Store(string(read))
		w.WriteHeader(http.StatusAccepted)
	})

	return install(t, name, python.Config{Env: map[string]string{
		"SLACK_WEBHOOK_URL": url, "TEAMS_WEBHOOK_URL": url, "WEBHOOK_URL": url, "PAGERDUTY_URL": url, "PAGERDUTY_ROUTING_KEY": "routing-key",
		"SMTP_URL": "unused-url", "MAIL_FROM": "shop@example.com", "MAIL_TO": "no address",
	}}), body
}

// The bodies follow PagerDuty's "Send an Alert Event" and Microsoft's "Send Adaptive Cards using an Incoming Webhook".
func TestWhatAnAlertSends(t *testing.T) {
	t.Parallel()
	merged := wire.RunSpec{Count: 9, Origins: []string{"schedule Sync", "function mail"}, OriginsLeftOut: 3}
	ofPay := wire.RunSpec{Origins: []string{"function pay"}}
	paySilent := wire.RunSpec{Key: "pay", AfterMS: 3000}
	handler := wire.RunSpec{Failure: []byte(payFailed)}

	for name, cases := range map[string][]struct {
		run        wire.RunSpec
		data, want string
	}{
		"slack": {
			{merged, syncFailed, `/runs/1\nAffected: schedule Sync, function mail (and 3 more from others)"`},
			{merged, `{"text":"Look"}`, `"Look (and 8 more for this rule)\nAffected: schedule Sync, function mail`},
			{ofPay, payCompleted, `"pay completed\n2026-01-05 06:00:00 UTC\nhttp://belfry/runs/1"`},
			{wire.RunSpec{Failure: []byte(payFailed), Link: "http://belfry/runs/run_2"}, `{}`, `\nRun: http://belfry/runs/run_1"`},
			{paySilent, payCompleted, `"pay has not succeeded for 3s`},
			{handler, `{"text":"Hi","password":"x"}`, `"pay failed with OSError: down\nRun: run_1"`},
			{handler, syncFailed, `\nRun: run_1\nIt ran for an event of Sync\nOSError`},
			{handler, `{"function":{"name":"pay"},` + syncRecovered[1:], `\nIt ran for an event of pay\nhttp`},
			{wire.RunSpec{Origins: []string{"schedule Sync"}}, syncFailed, `/runs/1"`},
			{wire.RunSpec{Origins: []string{"function mail"}}, syncFailed, `\nAffected: function mail"`},
		},
		"webhook": {
			{handler, `{"password":"x"}`, `"data": {}`},
			{wire.RunSpec{DataFrom: "rule"}, payCompleted, `"result": "493817"`},
			{wire.RunSpec{DataFrom: "message"}, `{"name":"Ann","result":7}`, `"data": {"name": "Ann", "result": 7}`},
			{handler, syncFailed, `It ran for an event of Sync\nOSError`},
		},
		"teams": {
			{data: syncFailed, want: `{"type": "message", "attachments": [{"contentType": "application/vnd.microsoft.card.adaptive", "contentUrl": null, ` +
				`"content": {"$schema": "http://adaptivecards.io/schemas/adaptive-card.json", "type": "AdaptiveCard", "version": "1.2", "body": [`},
			{data: syncFailed, want: `{"type": "RichTextBlock", "inlines": [{"type": "TextRun", "text": "OSError: [a](b)"}]}`},
		},
		"pagerduty": {
			{handler, `{"event_action":"resolve","dedup_key":"k"}`, `"event_action": "trigger"`},
			{data: syncFailed, want: `{"routing_key": "routing-key", "event_action": "trigger", "dedup_key": "sts_1", "payload": {"summary": "Sync failed", "source": "Belfry", "severity": "error"`},
			{data: syncRecovered, want: `{"routing_key": "routing-key", "event_action": "resolve", "dedup_key": "sts_1"}`},
			{wire.RunSpec{AfterMS: 1000}, syncRecovered, `"trigger", "dedup_key": "sts_1"`},
			{merged, syncRecovered, `"trigger", "dedup_key": "run_1"`},
			{data: `{"severity":"high","text":"` + strings.Repeat("x", 2000) + `"}`, want: `"` + strings.Repeat("x", 1024) + `", "source": "Belfry", "severity": "error"`},
		},
	} {
		f, body := installWithReceiver(t, name)
		for _, c := range cases {
			c.run.Data = []byte(c.data)
			outcome, _ := f.attemptOf(t, c.run)
			if outcome.Kind != wire.Completed || !strings.Contains(body.Load().(string), c.want) {
				t.Errorf("%s sends %s with the error %+v, want %s", name, body.Load(), outcome.Error, c.want)
			}
		}
	}
}

func TestAnAlertOmitsArgumentsAndResults(t *testing.T) {
	t.Parallel()

	for _, name := range []string{"slack", "teams", "pagerduty", "webhook"} {
		f, body := installWithReceiver(t, name)
		f.attemptOf(t, wire.RunSpec{Rule: "all", DataFrom: "message", Data: []byte(payCompleted), EventTitle: "pay(code=493817)"})

		sent, _ := body.Load().(string)
		if strings.Contains(sent, "493817") || !strings.Contains(sent, "pay completed") || !strings.Contains(sent, "http://belfry/runs/1") {
			t.Errorf("%s sends %s, want only the function and the link", name, sent)
		}
	}
}

func TestATemplateWarnsOfWhatItIgnores(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	type warningCase struct{ rule, data, want string }

	for name, own := range map[string][]warningCase{
		"slack":    {{"", `{"channel":"#sales","amount":3}`, "support 'channel':"}, {"", `{"text":"` + strings.Repeat("x", 4000) + `"}`, "only 3900 are sent"}},
		"email":    {{"", `{"to":"ann@example.com"}`, "support 'to':"}},
		"email-to": {{"", `{"subjekt":"Hi"}`, "support 'subjekt':"}, {"leads", `{"Reply-To":"a","score":3}`, "support 'Reply-To':"}},
		"teams":    nil, "pagerduty": nil, "webhook": nil,
	} {
		f, _ := installWithReceiver(t, name)
		for _, c := range append(own,
			warningCase{"failures", syncFailed, ""},
			warningCase{"leads", `{"id":42,"channel":"web","bcc":null}`, ""},
			warningCase{"leads", `{"report":[{"belfry_file":"fil_1"}]}`, "support 'report':"},
		) {
			_, output := f.attemptOf(t, wire.RunSpec{Rule: c.rule, Data: []byte(c.data)})
			if !strings.Contains(output, c.want) || c.want == "" && output != "" {
				t.Errorf("%s prints %q for %.80s, want %q", name, output, c.data, c.want)
			}
		}
	}
}

func TestMailToAPersonNeedsAnAddressAndAText(t *testing.T) {
	t.Parallel()
	f, _ := installWithReceiver(t, "email-to")

	if got := record.MissingData("f", record.Parameters(f.Code), nil); got != `the function f needs "to", "text"` {
		t.Errorf("without data, the warning is %q", got)
	}

	for data, want := range map[string]string{`{}`: "to is missing", `{"to":"ann@example.com"}`: "text is empty"} {
		outcome, _ := f.attemptOf(t, wire.RunSpec{Data: []byte(data)})
		if !outcome.Final || !strings.Contains(outcome.Error.Message, want) {
			t.Errorf("%s ends with %+v, want %q without a retry", data, outcome.Error, want)
		}
	}
}

func TestTheActionOfAPagerDutyAlert(t *testing.T) {
	t.Parallel()
	f, body := installWithReceiver(t, "pagerduty")
	setsData := wire.RunSpec{Rule: "disks", DataFrom: "rule"}
	passesOn := wire.RunSpec{Rule: "disks", DataFrom: "message"}
	const resolve = `{"event_action":"resolve","dedup_key":"disk"}`

	for _, c := range []struct {
		run             wire.RunSpec
		data, sent, end string
	}{
		{data: `{"dedup_key":7}`, sent: `"trigger", "dedup_key": "7", "payload"`, end: "triggered"},
		{data: resolve, sent: `"resolve", "dedup_key": "disk"}`, end: "resolved"},
		{data: `{"event_action":"acknowledge","dedup_key":"disk"}`, sent: `"acknowledge", "dedup_key": "disk"}`, end: "acknowledged"},
		{data: ofSync + `"type":"belfry.run.completed","event_action":"resolve"}`, sent: `"resolve", "dedup_key": "sts_1"}`, end: "resolved"},
		{data: `{"event_action":"resolve"}`, end: "dedup_key is missing"},
		{data: `{"event_action":"resolved","dedup_key":"disk"}`, end: "give trigger, acknowledge or resolve"},
		{data: `{"dedup_key":"` + strings.Repeat("x", 256) + `"}`, end: "more than 255"},
		{setsData, resolve, `"resolve", "dedup_key": "disk"}`, "resolved"},
		{passesOn, resolve, "", "a message cannot resolve"},
		{passesOn, `{"event_action":"login","dedup_key":"disk"}`, `"trigger", "dedup_key": "run_1"`, "triggered"},
	} {
		body.Store("")
		c.run.Data = []byte(c.data)
		outcome, _ := f.attemptOf(t, c.run)

		sent := body.Load().(string)
		end := string(outcome.Result)
		if outcome.Final {
			end = outcome.Error.Message
		}
		if !strings.Contains(end, c.end) || !strings.Contains(sent, c.sent) || c.sent == "" && sent != "" {
			t.Errorf("%.80s sends %q and ends with %s, want %q and %s", c.data, sent, end, c.sent, c.end)
		}
	}
}

func TestALongMessageFitsItsReceiver(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	long := []string{strings.Replace(syncFailed, "runs/1", strings.Repeat("😀", 40_000), 1)}
	for _, unit := range []string{"x", "&", "語", "😀", `😀\n`, `\u0001`} {
		long = append(long, `{"text":"`+strings.Repeat(unit, 40_000)+`"}`)
	}

	for name, bytesMax := range map[string]int{"teams": 28_000, "pagerduty": 512_000} {
		f, body := installWithReceiver(t, name)
		for _, data := range long {
			outcome, output := f.attemptOf(t, wire.RunSpec{Data: []byte(data)})

			sent := body.Load().(string)
			if outcome.Kind != wire.Completed || len(sent) > bytesMax || len(sent) < 3900 || !strings.Contains(sent, `\u2026"`) || !strings.Contains(output, "are sent") {
				t.Errorf("%s sends %d bytes for %.20s and prints %q, want a cut text within %d bytes and a warning", name, len(sent), data, output, bytesMax)
			}
		}
	}
}
