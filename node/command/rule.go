package command

import (
	"cmp"
	"encoding/json/jsontext"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/expression"
	"github.com/belfryhq/belfry/projection"
)

// holdsMax bounds holds of cancel_on, as each node keeps the cancels that hold in memory.
const holdsMax = eventlog.Duration(24 * time.Hour)

// ruleDraft is a rule that is about to be stored.
type ruleDraft struct {
	header
	eventlog.RuleSpec
}

func newRuleDraft() *ruleDraft {
	return &ruleDraft{RuleSpec: eventlog.RuleSpec{Again: eventlog.AgainReplace, Active: true}}
}

func (r *ruleDraft) copy() draft { c := *r; return &c }

func (r *ruleDraft) load(stored projection.Record) { r.RuleSpec = stored.(*projection.Rule).RuleSpec }

func (r *ruleDraft) normalize(creator string) {
	var data jsontext.Value
	if r.Data != nil {
		data, r.Data = *r.Data, &data
	}
	normalizeJob(&r.Function, &r.Automation, &data, &r.RunningUser, creator)
}

func (r *ruleDraft) created() eventlog.Payload {
	return &eventlog.RuleCreated{Name: r.Name, Spec: r.RuleSpec}
}

func (r *ruleDraft) check(_ By, old draft) []error {
	was := before[ruleDraft](old)
	language := languageFor(r.Subject)
	errs := []error{
		checkPatterns("subject", r.Subject), checkCondition("when", r.When, language), checkKeyTemplate("key", r.Key, language),
		checkStoredDuration("after", r.After), checkStoredDuration("at_most_every", r.AtMostEvery), checkStartWithin(r.StartWithin),
		r.checkAction(&was.RuleSpec),
		must(r.Again == eventlog.AgainReplace || r.Again == eventlog.AgainKeep || r.Again == eventlog.AgainAdd, api.Invalid, "again",
			`%s is not a valid value: use "replace", "keep" or "add"`, show(string(r.Again))),
		listLimitOf(r).check(len(r.CancelOn)),
	}
	if r.Data != nil {
		_, err := language.Data(string(*r.Data))
		errs = append(errs, must(err == nil, api.Invalid, "data", "data: %v", err))
	}
	for n, c := range r.CancelOn {
		field := fmt.Sprintf("cancel_on.%d.", n)
		language := languageFor(c.Subject)
		errs = append(errs, checkPatterns(field+"subject", c.Subject), checkCondition(field+"when", c.When, language), checkKeyTemplate(field+"key", c.Key, language))
		if c.Holds != nil {
			errs = append(errs, checkRange(field+"holds", *c.Holds, 0, holdsMax))
		}
	}
	return errs
}

func checkExpressionLength(field, text string) error {
	return must(utf8.RuneCountInString(text) <= api.ExpressionLengthMax, api.Invalid, field, "%s has more than %d characters: shorten it", field, api.ExpressionLengthMax)
}

func checkCondition(field, text string, language expression.Language) error {
	if err := checkExpressionLength(field, text); err != nil || text == "" {
		return err
	}
	_, err := language.Condition(text)
	return must(err == nil, api.Invalid, field, "%s is not a condition such as event.amount > 100: %v", field, err)
}

func checkKeyTemplate(field, text string, language expression.Language) error {
	if err := cmp.Or(checkExpressionLength(field, text), checkBraces(field, text)); err != nil {
		return err
	}
	if err := checkKey(text); err != nil && !strings.Contains(text, "{{") {
		return api.InField(err, field)
	}
	_, err := language.Template(text)
	return must(err == nil, api.Invalid, field, "%s: %v", field, err)
}

func (r *ruleDraft) resolve(who runner, state *projection.State, old draft) error {
	was := before[ruleDraft](old)
	if err := checkSignalRule(&r.RuleSpec); err != nil {
		return err
	}
	if len(r.CancelOn) > 0 && r.Key == "" { // not in check: an update may change either field
		return api.Errorf(api.Invalid, "key", "cancel_on finds items by their key, which is missing: give one, such as lead/{{ event.id }}")
	}
	if err := checkCanMatch(&r.RuleSpec); err != nil {
		return err
	}
	if err := resolveTarget(state, &r.Function, &r.Automation, was.Function, was.Automation); err != nil {
		return err
	}
	return who.resolve(state, &r.RunningUser, was.RunningUser)
}

// rule creates a rule, whose first event is given.
func (c Create) rule(state *projection.State, created eventlog.Event, spec *eventlog.RuleSpec) ([]eventlog.Event, error) {
	if len(state.Rules()) >= api.RulesMax {
		return nil, api.Errorf(api.TooLarge, "", "there are %d rules: delete some, or let one rule serve many records by its key", api.RulesMax)
	}
	if ReplacesWithoutDelay(spec) && !c.namesAgain {
		return nil, errAgainMissing()
	}

	s := ruleSeries{by: c.By, id: c.ID, revision: created.Revision, events: []eventlog.Event{created}}
	if spec.Active {
		s.read(state, spec.Subject, projection.Cursor{})
	}
	return s.events, nil
}

// rule updates a rule. If it matches other messages now, it reads the triggers again.
func (c Update) rule(state *projection.State) ([]eventlog.Event, error) {
	r, s, err := c.findRule(state, c.ID, c.IfRevision)
	if err != nil {
		return nil, err
	}
	old := draftOf(c.Entity, r).(*ruleDraft)
	revised, _, err := c.revise(old, runner{c.caller(state), r.Runner()}, state)
	if err != nil {
		return nil, err
	}
	next := revised.(*ruleDraft)
	if ReplacesWithoutDelay(&next.RuleSpec) && !ReplacesWithoutDelay(&r.RuleSpec) && !namesAgain(c.Fields) {
		return nil, errAgainMissing()
	}
	if next.Name != r.Name {
		if err := freeName(state, c.Entity, next.Name); err != nil {
			return nil, err
		}
	}
	old.Active = next.Active                              // a pause and a resume are events of their own
	if changed, _ := changes(old, next); changed != nil { // revise has written the same
		update, err := keepingFormerKey(state, r, changed.(*eventlog.Updated), c.Now)
		if err != nil {
			return nil, err
		}
		s.add(update)
	}
	switch {
	case bool(r.Active && !next.Active):
		s.add(&eventlog.RulePaused{})
	case bool(!r.Active && next.Active):
		s.add(&eventlog.RuleResumed{})
	}

	makesItems := bool(next.Active) || r.KeepMessages
	if makesItems && (!r.MakesItems() || next.When != r.When || next.Key != r.Key || !slices.Equal(next.Subject, r.Subject)) {
		s.read(state, next.Subject, projection.Cursor{})
	}
	return s.events, nil
}

// ruleRunners names the user as whom a rule's items run, for access.Check. It is empty for other records.
func ruleRunners(state *projection.State, id string) []string {
	if r := state.Rule(id); r != nil {
		return []string{r.Runner()}
	}
	return nil
}
