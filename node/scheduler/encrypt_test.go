package scheduler_test

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog/encrypted"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/secretkey"
	"github.com/belfryhq/belfry/node/command/intake"
	"github.com/belfryhq/belfry/projection"
)

// siteSecret is a value of an executor's --secrets-file.
var siteSecret = []wire.Secret{{Name: "SITE", Value: siteValue}}

func withSiteSecret(m *wire.CallbackRequest) { m.Secrets = siteSecret }

// writeKey gives the node a secrets.key. Each process begins without one, and may not make it.
func (h *harness) writeKey() { os.WriteFile(h.SecretsKey().Path, []byte(secretkey.NewText()), 0o600) }

func (h *harness) wantAwaitingKey(runs int) {
	h.t.Helper()
	_ = h.Look(func(*projection.State) {
		if entries := h.Live().KeyAttention(); len(entries) != min(runs, 1) || runs > 0 && entries[0].Count != runs {
			h.t.Errorf("%d runs should need attention: %+v", runs, entries)
		}
	})
}

func (h *harness) wantNoSiteInLog() {
	h.t.Helper()
	for _, commit := range h.commits() {
		if strings.Contains(string(commit.Body), siteValue) {
			h.t.Fatalf("the log has the secret: %.500s", commit.Body)
		}
	}
}

func TestScheduleEncryptsTheSecretsThatItsExecutorNames(t *testing.T) {
	withRun(t, func(h *harness, client *scheduleClient, _ *executor, r wire.Run) {
		item := wire.Item{Name: "visit " + siteValue, Function: []byte(`"hello"`), After: "1d", Data: []byte(siteData)}

		if reply := client.schedule(r, "local", item, withSiteSecret); !reply.Answer.NeedsKey || reply.Answer.Error == nil {
			t.Fatalf("without a key: %+v", reply.Answer)
		}
		h.wantAwaitingKey(1)

		h.writeKey()
		first := client.schedule(r, "local", item, withSiteSecret).Answer.ID
		if job := h.job(first); job.Live.Name != "visit ***" || !encrypted.In(job.Live.Data) {
			t.Errorf("the item is %+v", job.Live)
		}
		h.wantAwaitingKey(0)

		h.writeKey()
		if again := client.schedule(r, "local", item, withSiteSecret).Answer.ID; again != first {
			t.Errorf("with another key, the name has the item %s and not %s", again, first)
		}

		item.Name = "visit other.example"
		item.Data = nil
		other := client.schedule(r, "local", item, func(m *wire.CallbackRequest) { m.Secrets = []wire.Secret{{Name: "B", Value: "other.example"}} })
		if other.Answer.ID == first || other.Answer.ID == "" {
			t.Errorf("a name that only looks the same has got %+v", other.Answer)
		}
		h.wantNoSiteInLog()
	})
}

func TestASingleNodeMakesItsKeyOnDemand(t *testing.T) {
	withRun(t, func(h *harness, client *scheduleClient, _ *executor, r wire.Run) {
		h.SecretsKey().Own = true

		item := scheduledItem("plain", "1d")
		client.schedule(r, "local", item)
		if _, err := os.Stat(h.SecretsKey().Path); err == nil {
			t.Error("plain data has made a key")
		}

		item = wire.Item{Name: "visit", Function: item.Function, After: "1d", Data: []byte(siteData)}
		if reply := client.schedule(r, "local", item, withSiteSecret); reply.Answer.ID == "" {
			t.Errorf("the answer is %+v", reply.Answer)
		}
	})
}

// serveSiteCalls starts an executor on which f calls link with a secret, and link returns that.
func (h *harness) serveSiteCalls(calls int, data string) *executor {
	return newPlayer(h).start("local", "i2", func(e *executor) {
		e.run = func(r wire.Run) (wire.Outcome, time.Duration) {
			if r.FunctionName == "link" || len(r.Steps) > 0 {
				return playMasked(wire.Run{RunSpec: wire.RunSpec{FunctionName: "link"}}), time.Millisecond
			}

			list := slices.Repeat([]wire.Call{{Data: []byte(data)}}, calls)
			wait := &wire.Wait{Name: "links", Kind: "call_each", Function: "link", Calls: list, Spills: true}
			return wire.Outcome{Kind: wire.Waiting, Wait: wait, Secrets: siteSecret}, time.Millisecond
		}
	})
}

func TestAReportWaitsForTheKeyPastItsTimeoutAndThroughARestart(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		e := h.serveSiteCalls(1, siteData)
		h.createFunction("link", "code")
		h.do(h.newItem("result", "link", 0))
		h.begin("code")

		time.Sleep(20 * time.Minute)
		h.wantAwaitingKey(2)

		h.Stop()
		defer h.boot().Stop()
		time.Sleep(20 * time.Minute)
		h.wantAwaitingKey(2)

		h.writeKey()
		h.after(time.Minute, "Completed: links Completed")

		if len(e.runs()["run_result"]) != 1 || len(e.runs()["run_one"]) != 2 {
			t.Errorf("the executor has got %+v", e.runs())
		}
		h.wantNoSiteInLog()
		h.judge()
	})
}

func TestCallsThatOutgrowAnEventAreStaged(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		h.writeKey()
		e := h.serveSiteCalls(30, `{"urls":[`+strings.Repeat(`"`+siteValue+`",`, 99)+`"a"]}`)
		h.createFunction("link", "code")
		h.begin("code")

		h.after(time.Minute, "Completed: links Completed")
		if len(e.runs()) != 31 {
			t.Errorf("the executor has got %d runs", len(e.runs()))
		}
		h.wantNoSiteInLog()
		h.judge()
	})
}

func TestTheOutboxEncryptsSecretsAndTheArgumentsOfANewTask(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		h.serveTasks(wire.Task{Name: "reset", Settings: api.Fields{"confidential": api.JSON([]string{"code"})}})

		row := wire.OutboxRow{ID: "sci_0123456789abcdef", Item: `{"name":"a","function":"reset","after":"1d","data":{"code":"` + siteValue + `"}}`}
		relay := func(m *wire.CallbackRequest) { m.Outbox = []wire.OutboxRow{row} }
		reply := h.scheduleClient("app").schedule(wire.Run{Stream: streamID, Incarnation: "i1"}, "app", wire.Item{}, relay)

		if refusal := reply.Answer.Response.Refused[row.ID]; !strings.Contains(refusal, "secrets.key") {
			t.Errorf("without a key, the row is refused with %q", refusal)
		}

		h.writeKey()
		if item, err := h.Intake(nil).Item([]byte(row.Item), intake.Stored{}); err != nil || !encrypted.In(item) {
			t.Errorf("the first send is %s, %v", item, err)
		}
	})
}
