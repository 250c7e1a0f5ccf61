package command

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

var groupPath = regexp.MustCompile(`^((data|user)(\.[^.\s{}\[\]]+)+)?$`)

// limitDraft is a limit that is about to be stored.
type limitDraft struct {
	header
	eventlog.LimitSpec
	stored string // the id of the limit that it changes; "" for a new one
}

func (l *limitDraft) copy() draft {
	c := *l
	c.Functions = slices.Clone(l.Functions)
	return &c
}

func (l *limitDraft) load(r projection.Record) {
	l.LimitSpec, l.stored = r.(*projection.Limit).LimitSpec, r.Header().ID
}

func (l *limitDraft) normalize(string) {
	l.stored = ""
	for n := range l.Functions {
		l.Functions[n].Name = ""
	}
}

func (l *limitDraft) created() eventlog.Payload {
	return &eventlog.LimitCreated{Name: l.Name, Spec: l.LimitSpec}
}

func (l *limitDraft) check(By, draft) []error {
	return []error{
		must(len(l.Functions) > 0, api.Invalid, "functions", "functions is missing: name the functions whose runs count together"),
		listLimitOf(l).check(len(l.Functions)),
		checkConcurrency("concurrency", l.Concurrency), checkConcurrency("group_concurrency", l.GroupConcurrency),
		checkRate("rate", &l.Rate), checkRate("group_rate", &l.GroupRate),
		checkRange("burst", l.Burst, 0, api.LimitBoundMax), checkRange("group_burst", l.GroupBurst, 0, api.LimitBoundMax),
		checkText("group_by", l.GroupBy, 0, api.NameLengthMax),
		must(groupPath.MatchString(l.GroupBy), api.Invalid, "group_by", "%s is no path into data or user: write it like data.shop, data.customer.id or user.id", show(l.GroupBy)),
	}
}

func checkConcurrency(field string, n *int) error {
	if n == nil {
		return nil
	}
	return must(*n >= 1 && *n <= api.LimitBoundMax, api.Invalid, field, "%s %d is out of range: use 1 to %d, or pause the limit to start nothing", field, *n, api.LimitBoundMax)
}

// checkRate also writes the rate in its usual form.
func checkRate(field string, rate *eventlog.Rate) error {
	if *rate == "" {
		return nil
	}
	switch starts, period, err := rate.Parse(); {
	case err != nil:
		return api.Errorf(api.Invalid, field, "%s is not a rate: give a whole number and a period, such as 10/1s or 100/1m", show(string(*rate)))
	case starts < 1 || starts > api.LimitBoundMax:
		return api.Errorf(api.Invalid, field, "%d starts are out of range: use 1 to %d, or pause the limit to start nothing", starts, api.LimitBoundMax)
	case period < api.RatePeriodMin || period > api.RatePeriodMax:
		return api.Errorf(api.Invalid, field, "a period of %s is out of range: use %v to %s, such as 10/1s", period.InDays(), api.RatePeriodMin, api.RatePeriodMax.InDays())
	default:
		*rate = eventlog.Rate(fmt.Sprintf("%d/%s", starts, period.InDays()))
		return nil
	}
}

// keepsPauses refuses another group_by while groups are paused. Their runs would start, as they would belong to other groups.
func (l *limitDraft) keepsPauses(was *projection.Limit, now eventlog.Time) error {
	return must(l.GroupBy == was.GroupBy || was.CountPausedGroups(now) == 0, api.Conflict, "group_by",
		"groups of the limit are paused, and their runs would start: resume them first, and pause the whole limit meanwhile")
}

// resolve also checks the fields that need each other. check cannot: an update ignores errors about the fields that it leaves alone.
func (l *limitDraft) resolve(_ runner, state *projection.State, old draft) error {
	if err := cmp.Or(
		must(l.GroupBy != "" || l.GroupConcurrency == nil && l.GroupRate == "", api.Invalid, "group_by", "a limit for groups needs group_by: give a path such as data.shop, or remove that limit"),
		must(l.Burst == 0 || l.Rate != "", api.Invalid, "burst", "burst adds to rate, which is missing: give rate, or set burst to 0"),
		must(l.GroupBurst == 0 || l.GroupRate != "", api.Invalid, "group_burst", "group_burst adds to group_rate, which is missing: give group_rate, or set group_burst to 0"),
	); err != nil {
		return err
	}
	var functions []eventlog.Ref
	same := func(a, b eventlog.Ref) bool { return a.ID == b.ID }
	for _, given := range l.Functions {
		if given.ID != "" {
			given.Name = "" // a stored reference has both
		}
		f, err := functionRef(state, "functions", given)
		if err != nil && state.AutomationByRef(given.ID+given.Name, false) != nil {
			return api.Errorf(api.Invalid, "functions", "%s is an automation: name the functions that it calls", show(given.ID+given.Name))
		}
		if err != nil {
			return err
		}
		if other := state.LimitOf(f.ID); other != nil && other.ID != l.stored && other.ID != l.ID {
			return api.Errorf(api.Conflict, "functions", "the function %s is in the limit %s, and can be in only one: take it out there, or add your rate or concurrency to that limit", show(f.Name), show(other.Name))
		}
		if !slices.Contains(functions, f) {
			functions = append(functions, f)
		}
	}
	if was := before[limitDraft](old).Functions; slices.EqualFunc(functions, was, same) {
		functions = was // so that no event has a new name as its only change
	}
	l.Functions = functions
	return nil
}
