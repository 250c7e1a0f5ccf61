package command

import (
	"cmp"
	"encoding/json/jsontext"
	"errors"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/projection"
)

// itemDraft is an item that is about to be stored.
type itemDraft struct {
	header
	Status api.Status `json:"status"`
	eventlog.ItemSpec
	Timeout  eventlog.Duration `json:"timeout"`
	TimeZone string            `json:"time_zone"`
	// Requests have these, records do not. check turns After into RunDateTime.
	After *eventlog.Duration `json:"after"`
	Again eventlog.Again     `json:"again"`

	// Only a create has these.
	sender           *celerySender
	takesTargetsName bool
}

// askedAt returns the item as the same request would have made it at another time.
func (i *itemDraft) askedAt(now eventlog.Time) *itemDraft {
	c := *i
	if i.After != nil {
		c.RunDateTime = later(now, *i.After)
	}
	return &c
}

// draftOfItem is a stored item, ready to be changed. Its Live must be set.
func draftOfItem(job *projection.Job) *itemDraft {
	d := &itemDraft{header: header{Name: job.Live.Name}, ItemSpec: job.Live.ItemSpec, Timeout: job.Live.Timeout, TimeZone: job.Live.TimeZone}
	d.Function, d.Automation = refsOf(job.Target)
	return d
}

func (i *itemDraft) copy() draft { c := *i; return &c }

// load is not for items, which are jobs: see draftOfItem.
func (i *itemDraft) load(projection.Record) {}

func (i *itemDraft) normalize(creator string) {
	normalizeJob(&i.Function, &i.Automation, &i.Data, &i.RunningUser, creator)
	i.Status = ""   // a new item is Queued, whether the caller says so or not
	i.TimeZone = "" // a duplicate may give the same moment in another zone, and items of earlier releases have none
	i.ID, i.After, i.Again = "", nil, ""
	i.Key, i.ScheduledBy, i.LedBy = projection.FamilyOf(i.Key), "", nil
}

func (i *itemDraft) created() eventlog.Payload {
	return &eventlog.ItemCreated{Name: i.Name, ItemSpec: i.ItemSpec, Timeout: i.Timeout, TimeZone: i.TimeZone}
}

func (i *itemDraft) check(by By, old draft) []error {
	was := before[itemDraft](old)
	return []error{
		readOnly("scheduled_by", i.ScheduledBy, was.ScheduledBy), readOnly("rule", i.Rule, was.Rule), readOnly("count", i.Count, was.Count),
		readOnly("led_by", slices.Equal(i.LedBy, was.LedBy), true),
		i.checkAfter(by.Now, old), i.checkKey(old),
		must(i.Status == "" || i.Status == api.Queued, api.Invalid, "status", "a new item is Queued, not %s: leave status out", show(string(i.Status))),
		must(i.RunDateTime != 0, api.Invalid, "run_date_time", "run_date_time is missing: write it like 2026-11-24T12:00:00Z, or give after, such as 1d"),
		checkRange("priority", i.Priority, -api.PriorityMax, api.PriorityMax), checkStartWithin(i.StartWithin),
		checkTarget(&i.Function, &i.Automation, was.Function, was.Automation),
	}
}

func (i *itemDraft) checkAfter(now eventlog.Time, old draft) error {
	if i.After == nil {
		return nil
	}
	if i.RunDateTime != before[itemDraft](old).RunDateTime {
		return api.Errorf(api.Invalid, "after", "run_date_time and after are both given: keep one")
	}
	after := *i.After
	if i.RunDateTime = later(now, after); old != nil {
		i.After = nil // it is no change
	}
	return checkRange("after", after, 0, afterMax)
}

func (i *itemDraft) checkKey(old draft) error {
	if old == nil {
		return cmp.Or(checkKey(i.Key), checkAgain(i.Again, i.Key))
	}
	return cmp.Or(
		must(i.Key == before[itemDraft](old).Key, api.Invalid, "key", "the key of an item never changes: cancel it, and create a new one"),
		must(i.Again == "", api.Invalid, "again", "only a create takes again: leave it out"),
	)
}

// item creates an item, whose first event is given.
func (c Create) item(state *projection.State, created eventlog.Event, item *itemDraft) ([]eventlog.Event, error) {
	next := keyed{id: c.ID, key: item.Key, target: item.Target(), again: item.Again, scheduledBy: item.ScheduledBy, differs: func(open *projection.Job) []string {
		was := draftOfItem(open)
		was.followPool(state, item)
		was.followRename(state, item)
		return c.differences(was, open.Live.CreatedBy, item.askedAt(open.Created), c.User)
	}}
	created.Data.(*eventlog.ItemCreated).Follows = item.Again == eventlog.AgainFollow && item.Key != ""

	if c.Replaces != "" {
		return c.replacement(state, created, next)
	}
	if earlier := next.mergedBefore(state); earlier != nil {
		return nil, &ExistingError{ID: earlier.ID, Warning: collisionOf(state, earlier, next.target).keptWarning()}
	}

	events, key, err := c.freeKey(state, next)
	if existing, ok := errors.AsType[*ExistingError](err); ok && c.StoresMerge {
		return []eventlog.Event{c.jobEvent(state.Job(existing.ID), &eventlog.ItemMerged{ID: c.ID, Warning: existing.Warning})}, nil
	}
	if err != nil {
		return nil, err
	}

	created.Data.(*eventlog.ItemCreated).Key = key
	created.Data.(*eventlog.ItemCreated).Trace = c.Trace
	return append(events, created), nil
}

// replacement creates an item in place of Create.Replaces.
func (c Create) replacement(state *projection.State, created eventlog.Event, next keyed) ([]eventlog.Event, error) {
	old := state.Job(c.Replaces)
	switch {
	case old == nil || old.Kind != projection.KindItem:
		return nil, api.InField(noJob(state, eventlog.EntityItem, c.Replaces), "replaces")
	case old.Status != projection.Queued || old.FirstClaimed != 0:
		return nil, api.Errorf(api.IllegalTransition, "replaces", "%s has started or is canceled, so it cannot be replaced: create a new item if you need one", old.ID)
	}

	next.replaces = old.ID

	events, key, err := c.freeKey(state, next)
	if existing, ok := errors.AsType[*ExistingError](err); ok {
		return nil, api.Errorf(api.AlreadyExists, "key", "%s has the key %s: choose another key", existing.ID, show(next.key))
	}
	if err != nil {
		return nil, err
	}

	created.Data.(*eventlog.ItemCreated).Key = key
	created.Data.(*eventlog.ItemCreated).Trace = c.Trace
	events = append(events, c.cancelEvent(old, reasonReplacedBy+c.ID), created)

	if len(old.Progress().Signals) == 0 || slices.Contains(next.differs(old), "data") { // as in a rerun, an answer was about the old data
		return events, nil
	}

	heir := &projection.Job{ID: c.ID, Kind: projection.KindItem, Revision: 1, Live: &projection.LiveJob{}}
	return c.passSignalsTo(old, heir, events), nil
}

func (i *itemDraft) resolve(who runner, state *projection.State, old draft) error {
	i.Function = i.sendersFunction(state)

	was := before[itemDraft](old)
	if err := resolveTarget(state, &i.Function, &i.Automation, was.Function, was.Automation); err != nil {
		return err
	}
	if err := (overrides{i.Pool, i.Timeout}).check(state, i.Function.ID, "item"); err != nil {
		return err
	}

	if old == nil {
		i.choosePool(state)
	}
	if i.takesTargetsName {
		i.Name = i.Function.Name + i.Automation.Name
	}
	return who.resolve(state, &i.RunningUser, was.RunningUser)
}

// NewUpdateItem reads a request to change an item. It is a CancelJob if its status says so.
func NewUpdateItem(by By, request Body) (Command, error) {
	if request.Has("trace") { // an update has the fields of item.create, and ignores this one
		request = request.With(nil, "trace")
	}

	c, err := NewUpdate(by, eventlog.EntityItem, request, "")
	if err != nil {
		return nil, err
	}
	if strings.HasPrefix(c.ID, eventlog.PrefixRun) {
		return nil, notFound(eventlog.EntityItem, c.ID)
	}
	status, _ := c.Fields.Text("status")
	switch api.Status(status) {
	case "":
		return c, nil
	case api.Canceled:
		for name, value := range c.Fields.fields {
			if name != "id" && name != "if_revision" && name != "status" && value.Kind() != jsontext.KindNull {
				return nil, api.Errorf(api.Invalid, "status", "a cancel changes nothing else: leave the other fields out")
			}
		}
		return CancelJob{By: by, ID: c.ID, IfRevision: c.IfRevision}, nil
	case api.Queued, api.Processing, api.Completed, api.Failed:
		return nil, api.Errorf(api.IllegalTransition, "status", "only Belfry sets status to %s: a caller may set it to Canceled", status)
	default:
		return nil, api.Errorf(api.Invalid, "status", "%s is not a status: a caller may set it to Canceled", show(status))
	}
}

// item updates an item whose code has not begun.
func (c Update) item(state *projection.State) ([]eventlog.Event, error) {
	job := state.Job(c.ID)
	if job == nil || job.Kind != projection.KindItem {
		return nil, noJob(state, eventlog.EntityItem, c.ID)
	}
	if job.Status.Final() {
		return nil, api.Errorf(api.IllegalTransition, "", "the item is %s, and that is final: create a new one", job.Status)
	}
	if err := checkRevision(c.IfRevision, uint64(job.Live.SetRevision), uint64(job.Revision)); err != nil {
		return nil, err
	}
	_, changed, err := c.revise(draftOfItem(job), runner{c.caller(state), job.Live.Runner()}, state)
	if err != nil || changed == nil {
		return nil, err
	}
	if job.FirstClaimed != 0 {
		if job.Live.TimeZone == "" && slices.Equal(changedFields(changed), []string{"time_zone"}) {
			return nil, nil // the same request may have made the item, under a release that kept no zone
		}
		return nil, api.Errorf(api.IllegalTransition, "", "the item's run has begun: cancel it, and create a new one")
	}
	return []eventlog.Event{c.event(eventlog.EntityItem, job.ID, uint64(job.Revision)+1, changed)}, nil
}

// CancelJob ends a queued job.
type CancelJob struct {
	By
	ID         string
	IfRevision *uint64
	Reason     string
	Moved      bool // see eventlog.Canceled
}

// Target implements Command.
func (c CancelJob) Target() (eventlog.Entity, string) { return eventlog.EntityItem, c.ID }

// NewCancelJob makes the command of a request.
func NewCancelJob(by By, in api.Cancel) (CancelJob, error) {
	if strings.HasPrefix(in.ID, eventlog.PrefixRun) {
		return CancelJob{}, notFound(eventlog.EntityItem, in.ID)
	}
	return CancelJob{By: by, ID: in.ID, Reason: in.Reason}, checkReason(in.Reason)
}

func (c CancelJob) asks(*projection.State) access.Request {
	return c.wants(eventlog.EntityItem, "cancel")
}

func (c CancelJob) decide(state *projection.State) ([]eventlog.Event, error) {
	job := state.Job(c.ID)
	if job == nil {
		return nil, noJob(state, eventlog.EntityItem, c.ID)
	}
	if !job.Status.Final() {
		if err := checkRevision(c.IfRevision, uint64(job.Live.SetRevision), uint64(job.Revision)); err != nil {
			return nil, err
		}
	}
	if job.Status.Final() && len(state.OpenSuccessors(job)) > 0 {
		return nil, api.Errorf(api.IllegalTransition, "", "the item's successors have not ended: run.cancel stops them with its run, %s", job.RunID())
	}

	switch job.Status {
	case projection.Canceled:
		return nil, nil
	case projection.Queued:
		canceled := cancelOf(job, c.Reason)
		canceled.Moved = c.Moved
		return c.passSignalsOn(state, job, []eventlog.Event{c.jobEvent(job, canceled)}), nil
	case projection.Processing:
		return nil, api.Errorf(api.IllegalTransition, "", "the item is Processing: run.cancel stops its run, %s", job.RunID())
	case projection.Completed, projection.Failed:
	}
	return nil, api.Errorf(api.IllegalTransition, "", "the item is %s, and that is final", job.Status)
}
