package scheduler_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/testing/memlog"
)

func TestAnAutomationThatReturnsAnEncryptedSignalWaitsForTheKey(t *testing.T) {
	withPlayer(t, func(h *harness, _ *player, _ *executor) {
		h.setSecret("SITE", siteValue)
		h.beginAutomation(`{"name":"reply","wait":{"signal":["go"]}}`)
		time.Sleep(time.Second)

		signal, _ := command.NewSignalRun(h.by("admin"), api.Signal{ID: "sci_one", Name: "go", Data: h.encryptedSiteData()})
		restore := h.removeKey()
		h.do(signal)
		time.Sleep(time.Minute)
		h.wantHeldByKey("one")

		restore()
		h.after(5*time.Second, "Completed: reply Completed")
		if result := string(h.runOf("one").Result); !strings.Contains(result, `"data":{"url":"https://***/7"}`) {
			t.Errorf("the result is %s", result)
		}
	})
}

func TestRulesAndStepsPassSecretsOnOnceAllNodesAreUpgraded(t *testing.T) {
	for level, want := range map[int]string{eventlog.LevelSafeDefaults - 1: `"***/7"`, eventlog.Schema(): `"shop.example/7"`} {
		synctest.Test(t, func(t *testing.T) {
			h := newHarness(t, memlog.Faults{})
			h.eventLevel = func() (int, []string) { return level, []string{"n2"} }
			h.boot()
			defer h.Stop()

			e := h.serveMasked("local")
			h.setSecret("SITE", siteValue)
			h.createFunction("link", "code")
			h.createFunction("slack", "code")
			h.do(h.newRule("all", `"subject":"belfry.feed.*.*.completed","when":"event.function.name == 'link'"`))
			h.beginAutomation(`{"name":"make","function":"link"},{"name":"send","function":"slack","data":{"all":"{{ steps.make }}"}}`)
			time.Sleep(10 * time.Second)

			receivers := 0
			for _, attempts := range e.runs() {
				if run := attempts[0]; run.FunctionName == "slack" && strings.Contains(string(run.Data), `"result":`+want) {
					receivers++
				}
			}
			if receivers < 2 {
				t.Errorf("at level %d, %d receivers have got %s", level, receivers, want)
			}
			h.judge()
		})
	}
}
