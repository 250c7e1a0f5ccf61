package command

import (
	"bytes"
	"cmp"
	"encoding/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/projection"
)

// Call runs a function or an automation at once, as its caller.
//
// With New.RetryOf it reruns a run, and keeps its name and its user.
type Call struct {
	By
	Run string
	New eventlog.RunCreated // with the references that the caller wrote
	// Once says that nothing happens if another run repeats New.RetryOf already. It refuses work that is otherwise taken care of.
	Once bool
	// OnlyUndone refuses work that is known to be done.
	OnlyUndone bool
	// Done says why the work is done although no run of it has completed, or is "". It counts for OnlyUndone.
	Done string
	// OnlyWithoutSteps refuses a run with finished steps, since the request neither keeps nor restarts them.
	OnlyWithoutSteps bool
	// RunAs is the user that the request names for a rerun, or "".
	RunAs string
	// Again says what happens while a job with New.Key is open.
	Again eventlog.Again
	// DoneIn is the version of the code in which the kept steps leave nothing to do; 0 if they leave something: see KeepSteps.
	DoneIn int
	// OnlyLatest refuses the rerun as CheckLatest does.
	OnlyLatest bool
	// SameDay are further due times whose runs count for Once and OnlyLatest: see eventlog.MissingTime.Also.
	SameDay []eventlog.Time

	edit *access.Edit // set if a rerun gets other data
}

// Target implements Command.
func (c Call) Target() (eventlog.Entity, string) { return eventlog.EntityRun, c.Run }

// NewCall makes the command of a request; of says what its id names.
func NewCall(by By, in api.Call, of eventlog.Entity, run string) (Call, error) {
	c := Call{By: by, Run: run}
	if in.ID == "" {
		return c, api.Errorf(api.Invalid, "id", "id is missing: give the id or the name of what to run")
	}
	if err := refuseRerunOptions(in); err != nil {
		return c, err
	}
	if of == eventlog.EntityAutomation {
		c.New.Automation.Name = in.ID
	} else {
		c.New.Function.Name = in.ID
	}
	c.New.Try, c.New.Key, c.Again = in.Try, in.Key, eventlog.Again(in.Again)
	var err error
	c.New.Data, err = parseData(in.Data)
	return c, cmp.Or(err, checkKey(in.Key), checkAgain(c.Again, in.Key),
		must(c.Again != eventlog.AgainFollow, api.Invalid, "again", `only an item can follow a run: use item.create, or set again to "keep"`))
}

func refuseRerunOptions(in api.Call) error {
	refuse := func(field string, isSet bool) error {
		return must(!isSet, api.Invalid, field, "only run.retry takes %s: leave it out", field)
	}
	return cmp.Or(refuse("once", in.Once), refuse("keep_steps", in.KeepSteps), refuse("restart", in.Restart),
		refuse("repeat", in.Repeat), refuse("run_as", in.RunAs != ""))
}

// CheckRerunOptions refuses the options of a rerun that contradict each other.
func CheckRerunOptions(in api.Call) error {
	return cmp.Or(
		must(!in.Once || !in.Repeat, api.Invalid, "once", "once and repeat contradict each other: leave one out"),
		must(!in.KeepSteps || !in.Restart, api.Invalid, "restart", "keep_steps and restart contradict each other: leave one out"))
}

// NewRetry makes the command of a request to repeat a run, whose whole record is of. The
// request's data replaces that of the run.
func NewRetry(by By, in api.Call, of *projection.Job, run string) (Call, error) {
	c := Call{
		By: by, Run: run, Once: !in.Repeat, OnlyUndone: !in.Repeat, OnlyLatest: in.KeepSteps, RunAs: in.RunAs,
		OnlyWithoutSteps: !in.KeepSteps && !in.Restart && !in.Repeat,
	}
	if err := CheckRerunOptions(in); err != nil {
		return c, err
	}
	if in.DataOf != "" {
		return c, api.Errorf(api.Invalid, "data_of", "run.retry keeps the masked values of its own run: leave data_of out")
	}
	if in.Again != "" {
		return c, api.Errorf(api.Invalid, "again", "run.retry does not take again: leave it out")
	}
	if of.Live.Draft != nil { // a rerun has the saved code, and would pass for another test of the draft
		return c, api.Errorf(api.IllegalTransition, "", "the run has tested a draft, so it has no rerun: use function.run_draft, or function.run for the saved code")
	}
	if !of.Status.Final() {
		return c, api.Errorf(api.IllegalTransition, "", "the run is %s: wait until it has ended, or cancel it, then retry it", of.Status)
	}
	c.New = eventlog.RunCreated{
		Name: of.Live.Name, Data: of.Live.Data, RunningUser: of.Live.Runner(), Retry: of.Live.Retry, RetryOf: of.RunID(), Try: of.Try || in.Try,
		FirstTrigger: cmp.Or(of.Trigger, of.Live.FirstTrigger),
		Timeout:      of.Live.Timeout, Rule: of.Live.Rule, FirstKey: of.Live.Key, Count: of.Live.Count, Merged: of.Live.Merged,
		DataFrom: of.Live.DataFrom, Pool: of.Live.Pool, Work: of.Live.Work, WorkID: of.Live.WorkID, Handles: of.Live.Handles,
	}
	inheritContext(&c.New, of)
	if of.Live.Progress != nil { // signals come by key
		c.New.Key = projection.FamilyOf(of.Live.Key)
	}
	c.New.Function, c.New.Automation = refsOf(of.Target)
	data, err := parseData(in.Data)
	if data != nil {
		c.New.Data = data
	}
	c.edit = editOfData(data, of.Live.Data)
	if c.edit == nil {
		c.New.Warning = of.Live.Warning
	}
	return c, err
}

// editOfData returns an Edit if a request replaces the stored data with other data.
func editOfData(given, stored jsontext.Value) *access.Edit {
	if len(stored) == 0 {
		stored = jsontext.Value("{}")
	}
	if given == nil || bytes.Equal(given, stored) {
		return nil
	}
	return &access.Edit{Field: "data", Does: "change the data of a run", Instead: "leave data out"}
}

func (c Call) asks(*projection.State) access.Request {
	if c.New.RetryOf != "" {
		r := c.wants(eventlog.EntityRun, "retry")
		r.Edit = c.edit
		return r
	}
	if c.New.Automation.Name != "" {
		return c.wants(eventlog.EntityAutomation, "run")
	}
	return c.wants(eventlog.EntityFunction, "run")
}

func (c Call) decide(state *projection.State) ([]eventlog.Event, error) {
	of := state.Run(c.New.RetryOf)
	if c.Once && of != nil && of.Repeated && !isContinuedByItem(state, of) {
		return nil, nil
	}
	if err := c.checkWork(state, of); err != nil {
		return nil, err
	}
	if err := c.checkApprovals(state, of); err != nil {
		return nil, err
	}

	created := c.New
	created.Trace = cmp.Or(c.Trace, created.Trace)
	if err := resolveTarget(state, &created.Function, &created.Automation, eventlog.Ref{}, eventlog.Ref{}); err != nil {
		if created.RetryOf != "" {
			err = api.Errorf(api.NotFound, "id", "the function or automation of this run was deleted: use function.run to run another function")
		}
		return nil, api.InField(err, "id")
	}
	if !isTask(state, created.Function.ID) { // it may have been one for the original
		created.Pool = ""
	}
	if c.DoneIn != 0 && c.DoneIn == VersionOf(state.Target(&projection.Job{Target: created.Function.ID + created.Automation.ID})) {
		return nil, api.Errorf(api.IllegalTransition, "keep_steps",
			"there is nothing to do: the run has completed in the newest code, and would keep all its steps; to do them again, leave keep_steps out")
	}
	if err := c.chooseUser(state, &created); err != nil {
		return nil, err
	}
	if state.Job(c.Run) != nil || state.Job(eventlog.ItemOfRun(c.Run)) != nil {
		return nil, api.Errorf(api.Unavailable, "", "the generated id is taken: try again; nothing was stored")
	}
	created.Run, created.ScheduledFor = c.Run, c.Now
	created.Name = cmp.Or(created.Name, created.Function.Name+created.Automation.Name)
	if created.RetryOf != "" {
		inheritCaller(state, &created)
		inheritWork(state, &created)
		created.Follows = rerunFollows(state, of)

		key, err := keyOfRerun(state, &created)
		if err != nil {
			return nil, err
		}

		created.Key = key
		return c.withSignals(state, of, &created), nil
	}
	events, _, err := c.freeKey(state, keyed{id: c.Run, key: created.Key, target: created.Function.ID + created.Automation.ID, again: c.Again, differs: func(open *projection.Job) []string {
		asked := draftOfItem(open)
		asked.Function, asked.Automation, asked.Data, asked.RunningUser = created.Function, created.Automation, created.Data, eventlog.UserID(created.RunningUser)
		return c.differences(draftOfItem(open), "", asked, "")
	}})
	if err != nil {
		return nil, err
	}
	return append(events, c.event(eventlog.EntityRun, c.Run, 1, &created)), nil
}
