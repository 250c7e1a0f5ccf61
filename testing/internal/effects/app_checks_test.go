package effects_test

import (
	"encoding/json/v2"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/api"
)

// The promises that a finding of TestApplicationDeploys names, besides ruleFinished.
const (
	ruleAccepted   = "a known task can be sent"
	ruleJobEnds    = "each accepted job finishes"
	ruleOwnService = "a job runs in its own service"
	ruleSchedules  = "schedules survive"
	ruleNewCode    = "a deploy gets its code live or fails"
)

// appLine is a line of the journal.
type appLine struct {
	Service string `json:"service"`
	Release int    `json:"release"`
	Job     string `json:"job"`  // a called task adds "/call"
	What    string `json:"what"` // "attempt", a step, "done" or "tick"
	// Values are the steps in the code of an attempt, or the arguments that arrived for "done".
	Values []string `json:"values"`
}

func (r *rollout) journal() (lines []appLine) {
	for _, text := range r.node.notes() {
		var line appLine
		r.node.must(json.Unmarshal([]byte(text), &line))
		lines = append(lines, line)
	}
	return lines
}

// checkSchedules waits until the schedule of each service fires once more.
func (r *rollout) checkSchedules() {
	seen := len(r.journal())
	deadline := time.Now().Add(patience(r.t))

	for _, service := range []string{r.crm.live.Service, r.shop.live.Service} {
		if _, err := try[api.Trigger](r.node, "trigger.get", fields{"id": appModule + "." + service + "_tick"}); err != nil {
			r.finding(ruleSchedules, service, err.Error())
			continue
		}

		isTick := func(line appLine) bool { return line.What == "tick" && line.Service == service }
		if !pollUntil(deadline, func() bool { return slices.ContainsFunc(r.journal()[seen:], isTick) }) {
			r.finding(ruleSchedules, service, "its schedule no longer runs")
		}
	}
}

func (r *rollout) checkJournal() {
	byJob := map[string][]appLine{}
	for _, line := range r.journal() {
		name := strings.TrimSuffix(line.Job, "/call")
		byJob[name] = append(byJob[name], line)
	}

	for _, job := range r.jobs {
		for rule, text := range job.violations(byJob[job.name]) {
			r.finding(rule, job.change, fmt.Sprintf("%s %s", job, text))
		}
	}
}

// violations checks the lines of a job, and returns a text for each broken rule.
func (j *appJob) violations(lines []appLine) map[string]string {
	found := map[string]string{}
	effects := map[string]int{}

	for _, line := range lines {
		if line.Service != j.form.service {
			found[ruleOwnService] = "ran in " + line.Service
		}
		if line.Release < j.release {
			found[ruleNewCode] = fmt.Sprintf("ran release %d after the deploy of %d", line.Release, j.release)
		}

		switch {
		case line.What == "attempt":
		case line.Job != j.name:
			effects["call"]++
		case line.What == "done" && strings.Join(line.Values, ",") != j.form.argument:
			found[ruleJobEnds] = fmt.Sprintf("got the arguments %q", line.Values)
			effects[line.What]++
		default:
			effects[line.What]++
		}
	}

	for what, count := range effects {
		if count > 1 {
			found[ruleFinished] = fmt.Sprintf("has written %q %d times", what, count)
		}
	}

	for _, what := range append(j.requiredSteps(lines), "done") {
		if effects[what] == 0 && !j.isReported {
			found[ruleJobEnds] = fmt.Sprintf("has not written %q", what)
		}
	}
	return found
}

// requiredSteps returns the steps that the code of every attempt had. A job may skip a patched step if it also met older code.
func (j *appJob) requiredSteps(lines []appLine) (steps []string) {
	attempts := slices.DeleteFunc(slices.Clone(lines), func(line appLine) bool { return line.What != "attempt" || line.Job != j.name })
	if len(attempts) == 0 {
		return nil
	}

	steps = slices.Clone(attempts[0].Values)
	for _, attempt := range attempts[1:] {
		steps = slices.DeleteFunc(steps, func(step string) bool { return !slices.Contains(attempt.Values, step) })
	}
	return steps
}

func TestTheChecksOfApplicationDeploysFindAFaultyJournal(t *testing.T) {
	line := func(job, what string, values ...string) appLine {
		return appLine{Service: "shop", Release: 2, Job: job, What: what, Values: values}
	}
	job := &appJob{name: "j", release: 2, form: callForm{service: "shop", argument: "a"}}

	attempt := line("j", "attempt", "new", "call")
	step := line("j", "new")
	call := line("j/call", "done")
	done := line("j", "done", "a")

	for name, c := range map[string]struct {
		lines []appLine
		want  string
	}{
		"the job is correct":          {[]appLine{attempt, step, call, attempt, done}, ""},
		"an older run skips a step":   {[]appLine{line("j", "attempt", "call"), call, attempt, done}, ""},
		"a new run skips a step":      {[]appLine{attempt, call, done}, ruleJobEnds},
		"the job never begins":        {nil, ruleJobEnds},
		"the job never ends":          {[]appLine{attempt, step, call}, ruleJobEnds},
		"the call is lost":            {[]appLine{attempt, step, done}, ruleJobEnds},
		"the argument is lost":        {[]appLine{attempt, step, call, line("j", "done")}, ruleJobEnds},
		"a step repeats":              {[]appLine{attempt, step, step, call, done}, ruleFinished},
		"the call repeats":            {[]appLine{attempt, step, call, call, done}, ruleFinished},
		"the job repeats":             {[]appLine{attempt, step, call, done, done}, ruleFinished},
		"another service runs a step": {[]appLine{{Service: "crm", Release: 2, Job: "j", What: "new"}, done}, ruleOwnService},
		"replaced code runs a step":   {[]appLine{{Service: "shop", Release: 1, Job: "j", What: "new"}, done}, ruleNewCode},
	} {
		t.Run(name, func(t *testing.T) {
			found := job.violations(c.lines)
			if got := strings.Join(slices.Sorted(maps.Keys(found)), ", "); got != c.want {
				t.Errorf("the checks find %v, want %q", found, c.want)
			}
		})
	}
}
