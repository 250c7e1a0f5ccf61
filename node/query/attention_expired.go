package query

import (
	"context"
	"fmt"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
)

// expiredRuns are the runs of a function or an automation that have missed their start_within.
type expiredRuns struct {
	target        string
	trigger, rule string // "" unless all have the same
	count         int
	since         eventlog.Time
	items         int // of count; these have no run, so only item.list shows them
}

// findExpired lists them, without those that a user has dismissed.
func (s *survey) findExpired(ctx context.Context) error {
	var said map[string]*projection.Resolutions
	if err := s.reader.scheduler.Look(func(st *projection.State) { said = resolutions(st) }); err != nil {
		return err
	}

	var all []expiredRuns
	err := s.scan(ctx, func(v *snapshot) {
		for target, of := range said {
			if runs := v.expiredRuns(target, s.shownFrom(of, idExpiredRuns+target)); runs.count > 0 {
				all = append(all, runs)
			}
		}
	})
	if err != nil {
		return err
	}

	return inPortions(ctx, s, all, func(p *present, runs expiredRuns) { s.found = append(s.found, runs.show(p.state)) })
}

func (v *snapshot) expiredRuns(target string, since eventlog.Time) (runs expiredRuns) {
	for at, e := range v.ExpiredSince(target, since) {
		if v.isLate() {
			break
		}
		if v.begins.Ended(&e.Job) || !v.needsRun(e) {
			continue
		}

		if runs.count == 0 {
			runs = expiredRuns{target: target, trigger: e.Trigger, rule: e.Rule, since: at}
		}
		if runs.trigger != e.Trigger {
			runs.trigger = ""
		}
		if runs.rule != e.Rule {
			runs.rule = ""
		}
		runs.count++
		if e.Kind == projection.KindItem {
			runs.items++
		}
	}
	return runs
}

func (r expiredRuns) show(st *projection.State) api.Attention {
	entity := "run"
	if r.items == r.count {
		entity = "item"
	}

	a := api.Attention{
		ID: idExpiredRuns + r.target, Kind: api.AttentionExpired, Reason: "start_within", Count: r.count, Since: r.since,
		Trigger: triggerRef(st, r.trigger), Rule: ruleRef(st, r.rule),
		Remedy: r.remedy(),
	}
	a.Function, a.Automation = record.Target(st, r.target)
	a.Message = fmt.Sprintf("%s of %q missed start_within and never ran: check whether the work is still needed",
		plural(r.count, entity), a.Function.Name+a.Automation.Name)
	return a
}

// remedy lists exactly the work that is counted. A wider list would lead users to redo what was canceled on purpose.
func (r expiredRuns) remedy() string {
	filter := fmt.Sprintf("--function %s --status Canceled --expired-since %v", r.target, r.since)

	var commands []string
	if r.items > 0 {
		commands = append(commands, "belfry item list "+filter)
	}
	if r.items < r.count {
		commands = append(commands, "belfry run list "+filter)
	}
	return strings.Join(commands, " && ")
}
