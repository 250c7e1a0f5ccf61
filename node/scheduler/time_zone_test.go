package scheduler_test

import (
	"slices"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

// An executor learns the time zone in which a run was due. It stays the same in later attempts when the trigger has changed,
// and in a run that repeats the run. That one also learns when the first run was due.
func TestRunsKnowTheTimeZoneOfTheirTrigger(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		x := h.startExecutor("x1", "i1", 1, func(r wire.Run) (wire.Outcome, time.Duration) {
			return wire.Outcome{Kind: wire.Failed, Error: &wire.Error{Type: "ValueError"}}, time.Millisecond
		})
		defer x.kill()
		h.createFunction("f", "code")
		by := h.by(api.Admin)
		by.Zones = h.Zone
		trigger := api.TriggerInput{
			Name: new("t"), CronSchedule: new("@yearly"), TimeZone: new("Europe/Berlin"), Function: &api.RefInput{IDOrName: "f"},
			Retry: &api.RetryInput{MaxAttempts: new(2), Backoff: new("1m")},
		}
		create, refused := command.NewCreate(by, eventlog.EntityTrigger, request(trigger), triggerID)
		if refused != nil {
			t.Fatal(refused)
		}
		newRun := func() string { return h.NewRunID(eventlog.PartitionOf(eventlog.EntityTrigger, triggerID)) }
		run := newRun()
		h.do(create, command.RunTrigger{By: by, ID: triggerID, Run: run})
		time.Sleep(time.Second)

		read := func(run string) (job projection.Job) {
			if err := h.Read(t.Context(), func(s *projection.State) { job = s.Run(run).Copy() }); err != nil {
				t.Fatal(err)
			}
			job.Status = projection.Failed // as it is two minutes later
			return job
		}
		job := read(run)
		update, refused := command.NewUpdate(by, eventlog.EntityTrigger, command.ReadBody(request(api.TriggerInput{ID: triggerID, TimeZone: new("Asia/Tokyo")})), "")
		if refused != nil {
			t.Fatal(refused)
		}
		h.do(update)
		time.Sleep(2 * time.Minute)

		again, refused := command.NewRetry(by, api.Call{Repeat: true}, &job, newRun())
		if refused != nil {
			t.Fatal(refused)
		}
		call, refused := command.NewCall(by, api.Call{ID: eventlog.PrefixFunction + "f"}, eventlog.EntityFunction, newRun())
		if refused != nil {
			t.Fatal(refused)
		}
		h.do(again)
		time.Sleep(time.Second)
		repeated := read(again.Run)
		time.Sleep(2 * time.Minute)
		third, refused := command.NewRetry(by, api.Call{Repeat: true}, &repeated, newRun())
		if refused != nil {
			t.Fatal(refused)
		}
		h.do(third)
		time.Sleep(2 * time.Minute)
		h.do(call)
		time.Sleep(time.Second)

		x.mu.Lock()
		defer x.mu.Unlock()
		var got []string
		for _, r := range x.received {
			first := "first"
			if r.FirstScheduledFor.Equal(job.RunDateTime.Std()) {
				first = "again"
			}
			got = append(got, r.TimeZone+" "+first)
		}
		const first, repetition = "Europe/Berlin first", "Europe/Berlin again"
		if want := []string{first, first, repetition, repetition, repetition, repetition, " first"}; !slices.Equal(got, want) {
			t.Errorf("the attempts got %q, want %q", got, want)
		}
		h.judge()
	})
}
