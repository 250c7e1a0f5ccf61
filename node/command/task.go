package command

import (
	"cmp"
	"encoding/json/jsontext"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

const (
	// taskNameLengthMax bounds the names in a task, in characters, like the name of a record.
	taskNameLengthMax = 200
	// signatureBytesMax is small, since lists of functions contain the signatures.
	signatureBytesMax = 16 << 10
)

// fieldsOfStoredCode have no effect on a task, whose workers are shared and get their environment from the executor.
func fieldsOfStoredCode() []string {
	return []string{
		"code", "files", "lock", "env", "sandbox", "isolation", "keep_worker", "slots", "process_limit", "file_limit", "file_size_limit",
	}
}

func functionDefaults(ofTask bool) *functionDraft {
	f := newFunctionDraft()
	if ofTask {
		f.Timeout = 0
		f.MemoryLimit = 0
		f.ProcessLimit = 0
		f.FileLimit = 0
		f.Isolation = eventlog.IsolationShared
		f.KeepWorker = true
	}
	return f
}

// setDefaults follows fill, since only the filled draft tells whether the defaults of a task apply. If the request
// turns stored code into a task or back, the fields that it leaves out get the defaults of the new kind. A chosen timeout
// or memory limit stays.
func (f *functionDraft) setDefaults(request Body, wasTask bool) {
	if !wasTask && !f.IsTask() {
		return
	}

	former := functionDefaults(wasTask)
	chosen := map[string]bool{"timeout": f.Timeout != former.Timeout, "memory_limit": f.MemoryLimit != former.MemoryLimit}

	resets := map[string]any{}
	for _, field := range append(fieldsOfStoredCode(), "timeout", "memory_limit") {
		obsolete := wasTask != f.IsTask() && !request.Has(field) && !chosen[field]
		if obsolete || request.Kind(field) == jsontext.KindNull {
			resets[field] = nil
		}
	}
	_ = eventlog.Merge(f, api.JSON(resets), functionDefaults(f.IsTask())) // null fits every field
}

// checkTask is the part of check for a task.
func (f *functionDraft) checkTask() []error {
	faults := []error{
		must(f.IsTask(), api.Invalid, "task.name", "task.name is missing: give the name of the task in its application, such as shop.tasks.mail"),
		checkTaskText("task.name", f.Task.Name),
		checkTaskText("task.app", f.Task.App),
		checkTaskText("task.module", f.Task.Module),
		checkTaskText("task.on_abort", f.Task.OnAbort),
		checkTaskText("task.hash", f.Task.Hash),
		checkTaskText("task.types_hash", f.Task.TypesHash),
		must(len(f.Task.Signature) <= signatureBytesMax, api.TooLarge, "task.signature",
			"task.signature has %d bytes, more than %d: shorten its defaults, or leave it out", len(f.Task.Signature), signatureBytesMax),
		checkTaskText("task.code_pool", f.Task.CodePool),
		must(len(f.Task.ModelFields) <= signatureBytesMax, api.TooLarge, "task.model_fields",
			"task.model_fields has %d bytes, more than %d: leave it out", len(f.Task.ModelFields), signatureBytesMax),
		must(len(f.Task.Schema) <= signatureBytesMax, api.TooLarge, "task.schema",
			"task.schema has %d bytes, more than %d: leave it out", len(f.Task.Schema), signatureBytesMax),
		checkTaskPool(f.Pool),
		checkRange("timeout", f.Timeout, 0, api.TimeoutMax),
		must(f.MemoryLimit == 0 || f.MemoryLimit >= api.MemoryMin && f.MemoryLimit <= api.MemoryMax, api.Invalid, "memory_limit",
			"%v is out of range: use %v to %v, or 0B for no limit", f.MemoryLimit, api.MemoryMin, api.MemoryMax),
		must(f.Code == "", api.Invalid, "code", "a task has its code in its application: change it there, or set task to null to store code instead"),
		must(f.KeepWorker, api.Invalid, "keep_worker", "keep_worker has no effect on a task here: leave it out, or change it in @valstorm.task"),
	}

	changed, _ := changes(functionDefaults(true), f) // it was read from JSON
	for _, field := range changedFields(changed) {
		faults = append(faults, must(!slices.Contains(fieldsOfStoredCode(), field), api.Invalid, field,
			"%s has no effect on a task, which runs in the workers of its application: leave it out", field))
	}
	return faults
}

func checkTaskText(field, text string) error {
	return cmp.Or(
		must(utf8.RuneCountInString(text) <= taskNameLengthMax, api.Invalid, field, "%s has more than %d characters: shorten it", field, taskNameLengthMax),
		must(!strings.ContainsFunc(text, unicode.IsControl), api.Invalid, field, "%s has a control character: take it out", field),
	)
}

func checkTaskPool(pool string) error {
	return must(eventlog.IsTaskPool(pool), api.Invalid, "pool", "%s is not a pool: use letters, digits and _.:@/+={}-, at most 200", show(pool))
}

// checkConversion guards an update that turns stored code into a task or back. Open jobs may have a draft, an earlier
// version or a pool of their own, and the other kind of executor must never get these.
func (f *functionDraft) checkConversion(state *projection.State, stored *projection.Function) error {
	if f.IsTask() == stored.IsTask() {
		return nil
	}

	if !f.IsTask() {
		err := cmp.Or(
			must(f.Code != "", api.Invalid, "code", "code is missing: give Python that defines execute(current_user, **kwargs), or keep the task"),
			checkPool(f.Pool), // also if the request leaves it alone
			checkNoOverrides(state, stored),
		)
		if err != nil {
			return err
		}
	}

	open := countOpenJobs(state, stored.ID)
	return must(open == 0, api.InUse, "task",
		"%s cannot change between stored code and a task while it has %d unfinished items or runs: cancel them or let them end, or rename it and create a new function",
		show(stored.Name), open)
}

// keepsTask says that an update leaves a task as it is, or only adds or removes its hashes.
func (f *functionDraft) keepsTask(old draft) bool {
	return f.IsTask() && f.Task.Matches(old.(*functionDraft).Task)
}

// overrides are the settings of its function that an item or a schedule replaces.
type overrides struct {
	pool    string
	timeout eventlog.Duration
}

// check refuses them unless the function is a task. owner is "item" or "schedule".
func (o overrides) check(state *projection.State, function, owner string) error {
	if o == (overrides{}) {
		return nil
	}

	f := state.FunctionByRef(function, true)
	isAssumed := f != nil && f.Revision == 0 // by the dry run of a first apply, which does not say what kind it is
	if !isAssumed && !isTask(state, function) {
		field := "timeout"
		if o.pool != "" {
			field = "pool"
		}
		return api.Errorf(api.Invalid, field, "only the %s of an application's task has its own %s: set it on the function, and to null here", owner, field)
	}
	return cmp.Or(checkTaskPool(cmp.Or(o.pool, api.DefaultPool)), checkRange("timeout", o.timeout, 0, api.TimeoutMax))
}

// checkNoOverrides refuses to make stored code of a task while a schedule would give its runs a pool or a timeout.
func checkNoOverrides(state *projection.State, task *projection.Function) error {
	for t := range state.Triggers {
		if t.Target() == task.ID && (t.Pool != "" || t.Timeout != 0) {
			return api.Errorf(api.InUse, "task", "the schedule %s gives %s a pool or a timeout, which only a task takes: set them to null there", show(t.Name), show(task.Name))
		}
	}
	return nil
}

func isTask(state *projection.State, id string) bool {
	f := state.FunctionByRef(id, true)
	return f != nil && f.IsTask()
}

// dataFromCode returns the eventlog.ItemCreated.DataFrom of a job that code calls or schedules. Code may pass on a webhook's
// data, which an application must not take for a message of its own framework.
func dataFromCode(state *projection.State, function string) string {
	if isTask(state, function) {
		return "code"
	}
	return ""
}
