package cli

import (
	"encoding/json/v2"
	"fmt"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/node/api"
)

// resume --all asks for each active trigger of all pages, and shows those that waited because the clock was ahead.
func TestResumeAll(t *testing.T) {
	b := startBelfry(t)
	record := func(name string, decided int) string {
		return fmt.Sprintf(`{"id":"sts_%s","name":"%s","active":true,"decided_up_to":"2026-11-24T%02d:00:00.000Z"}`, name, name, decided)
	}
	b.onRequest = func(verb string, body []byte) string {
		request := string(body)
		switch {
		case verb == "trigger.list" && strings.Contains(request, "cursor"):
			return `{"records":[` + record("mail", 14) + `,` + record("gone", 14) + `],"next":""}`
		case verb == "trigger.list":
			return `{"records":[` + record("backup", 14) + `,` + record("report", 12) + `],"next":"page 2"}`
		case strings.Contains(request, "gone"):
			return `{"error":{"code":"not_found","message":"the function was deleted"}}`
		}
		return record(strings.Split(request, `"`)[3][len("sts_"):], 12)
	}
	status, out, errs := run(t, "trigger", "resume", "--all", "--reason", "right again")
	if status != cmdkit.ExitFailed || !strings.Contains(out, "backup") || !strings.Contains(out, "mail") || strings.Contains(out, "report") {
		t.Errorf("status %d and output %q, want a failure and the triggers backup and mail", status, out)
	}
	if want := "1 of 4 schedules could not be resumed, the first is gone: "; !strings.Contains(errs, want) {
		t.Errorf("standard error %q, want %q", errs, want)
	}
	if got := strings.Join(b.takeRequests(), "\n"); strings.Count(got, `trigger.resume {"id":"sts_`) != 4 || strings.Count(got, "right again") != 4 {
		t.Errorf("the requests are %s, want to resume each of the four", got)
	}
}

// After pause --all and resume --all, a schedule that was paused before is still paused, with its reason.
func TestPauseAllAndResumeAll(t *testing.T) {
	b := startBelfry(t)
	triggers := []*api.Trigger{{Meta: api.Meta{ID: "sts_report", Name: "report"}}, {Meta: api.Meta{ID: "sts_mail", Name: "mail"}, PauseReason: "holidays"}}
	triggers[0].Active = true
	b.onRequest = func(verb string, body []byte) string {
		var answer any = api.Page[*api.Trigger]{Records: triggers}
		if verb != "trigger.list" {
			var in api.Pause
			if err := json.Unmarshal(body, &in); err != nil {
				t.Error(err)
			}
			for _, found := range triggers {
				if found.ID == in.ID {
					found.Active, found.PauseReason = verb == "trigger.resume", in.Reason
					answer = found
				}
			}
		}
		raw, err := json.Marshal(answer)
		if err != nil {
			t.Error(err)
		}
		return string(raw)
	}
	for _, step := range []struct {
		args   []string
		active bool
		reason string
	}{
		{[]string{"pause", "--all", "--reason", "new disk"}, false, "all schedules were paused: new disk"},
		{[]string{"resume", "--all"}, true, ""},
		{[]string{"pause", "--all"}, false, "all schedules were paused"},
		{[]string{"resume", "--all"}, true, ""},
	} {
		status, out, errs := run(t, append([]string{"trigger"}, step.args...)...)
		if status != cmdkit.ExitDone || !strings.Contains(out, "report") || strings.Contains(out, "mail") || errs != "belfry: "+step.args[0]+"d 1 schedule\n" {
			t.Errorf("%v: got status %d, output %q and standard error %q, want the schedule report alone", step.args, status, out, errs)
		}
		if bool(triggers[0].Active) != step.active || triggers[0].PauseReason != step.reason || bool(triggers[1].Active) || triggers[1].PauseReason != "holidays" {
			t.Errorf("%v: the schedules are %+v and %+v", step.args, triggers[0], triggers[1])
		}
	}
}
