package eventlog_test

import (
	"encoding/json/jsontext"
	"fmt"
	"reflect"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
)

const (
	noon  eventlog.Time = 1_750_000_000_000
	later eventlog.Time = 1_750_000_360_123
)

// payloadOf is a payload and the kind of record that it is about.
type payloadOf struct {
	entity  eventlog.Entity
	payload eventlog.Payload
}

// samples returns events that set every field of every type at least once. The golden commit holds them, so never change
// one: add new ones at the end.
func samples() []eventlog.Event {
	text := func(s string) *string { return &s }
	timeout, limit := eventlog.Duration(90e9), eventlog.Size(1<<30)
	retry := eventlog.Retry{MaxAttempts: 3, Backoff: 5e9, Multiplier: 1.5, MaxBackoff: 60e9}
	function := eventlog.Ref{ID: "fun_01jxs7e8000000000000000001", Name: "send_invoice"}
	head := eventlog.RunAttempt{Run: "run_01jxs7e8000000000000000002", Attempt: 2, ScheduledFor: noon, Executor: "n1"}
	end := eventlog.Ended{
		FunctionVersion: 3, Started: noon + 2, Finished: later, LatenessMS: 2.417,
		Logs:          []eventlog.LogLine{{Time: noon + 3, Stream: "stdout", Text: "héllo \"world\"\n"}},
		LogsTruncated: true,
	}
	failure := eventlog.Error{Type: "ValueError", Message: "no such invoice", Traceback: "Traceback …\n  File \"main.py\", line 3"}
	payloads := []payloadOf{
		{eventlog.EntityFunction, &eventlog.FunctionCreated{Name: "send_invoice", FunctionSpec: eventlog.FunctionSpec{
			Description: "sends one", Code: "def execute(current_user, **kwargs):\n    return {}\n", Version: 1,
			Timeout: timeout, MemoryLimit: limit, Retry: retry, OnExecutorLoss: eventlog.LossRetry, Pool: "default",
		}}},
		{eventlog.EntityFunction, &eventlog.Updated{Changes: jsontext.Value(`{"name":"send","description":"","code":"def execute(u): pass","version":2,"timeout":"1m30s","memory_limit":"1GiB","retry":{"max_attempts":3,"backoff":"5s","multiplier":1.5,"max_backoff":"1m"},"on_executor_loss":"fail","pool":"big"}`)}},
		{eventlog.EntityFunction, &eventlog.Deleted{Name: "send"}},
		{eventlog.EntityUser, &eventlog.UserCreated{Name: "Ada", Fields: eventlog.UserFields{"email": jsontext.Value(`"ada@example.org"`), "is_superuser": jsontext.Value(`true`)}}},
		{eventlog.EntityUser, &eventlog.UserUpdated{Name: text("Ada L."), Fields: eventlog.UserFields{"email": jsontext.Value(`null`), "tags": jsontext.Value(`["a",{"b":1.50}]`)}}},
		{eventlog.EntityUser, &eventlog.Deleted{Name: "Ada L."}},
		{eventlog.EntityItem, &eventlog.ItemCreated{Name: "send the invoice", ItemSpec: eventlog.ItemSpec{
			RunDateTime: later, Function: function, Data: jsontext.Value(`{"invoice":4711}`),
			RunningUser: "ada", Priority: 7, Retry: &retry,
		}}},
		{eventlog.EntityItem, &eventlog.Updated{Changes: jsontext.Value(`{"name":"later","run_date_time":"2025-06-15T15:12:40.123Z","function":{"id":"fun_01jxs7e8000000000000000001","name":"send_invoice"},"data":{},"running_user":"","priority":7,"retry":{"max_attempts":3,"backoff":"5s","multiplier":1.5,"max_backoff":"1m"}}`)}},
		{eventlog.EntityItem, &eventlog.Canceled{RunAttempt: head, Ended: end, Reason: "not needed"}},
		{eventlog.EntityItem, &eventlog.Claimed{RunAttempt: head, Incarnation: "01JXS7E8000000000000000003", Pool: "default"}},
		{eventlog.EntityItem, &eventlog.Interrupted{RunAttempt: head, Reason: eventlog.InterruptionLost}},
		{eventlog.EntityItem, &eventlog.RetryScheduled{RunAttempt: head, Ended: end, RetryAt: later, Error: failure}},
		{eventlog.EntityItem, &eventlog.Completed{RunAttempt: head, Ended: end, Result: jsontext.Value(`{"sent":true,"n":1e3}`)}},
		{eventlog.EntityItem, &eventlog.Failed{RunAttempt: head, Ended: end, Error: failure}},
		{eventlog.EntityNode, &eventlog.NodeOpened{Process: "01JXS7E8000000000000000004", Stream: "01JXS7E8000000000000000005", Version: "v1.0.0"}},
		{eventlog.EntityPartitions, &eventlog.PartitionsMoved{From: "n1", To: "n2", Partitions: []int{0, 17, 63}, Stream: "01JXS7E8000000000000000005"}},
	}
	payloads = append(payloads, scheduleSamples(function, head, end, failure, &retry)...)
	payloads = append(payloads, sandboxSamples(head, end, failure, timeout, limit, retry)...)
	payloads = append(payloads, payloadOf{eventlog.EntityItem, &eventlog.ItemCreated{Name: "the next step", ItemSpec: eventlog.ItemSpec{RunDateTime: later, Function: function, ScheduledBy: "run_01"}}})
	payloads = append(payloads, payloadOf{eventlog.EntityNode, &eventlog.NodeMarked{Process: "01JXS7E8000000000000000004"}})
	payloads = append(payloads, payloadOf{eventlog.EntityRun, &eventlog.RunCreated{
		Run: "run_02", ScheduledFor: noon, Name: "once more", Function: function, RunningUser: "ada", Retry: &retry, RetryOf: "run_01",
	}})
	payloads = append(payloads, payloadOf{eventlog.EntityTrigger, &eventlog.TriggerFired{Run: "run_01jxs7e8000000000000000008", Overlap: eventlog.OverlapSkip}}) // overlap is newer than its type
	payloads = append(payloads,
		payloadOf{eventlog.EntityTrigger, &eventlog.TriggerCreated{Name: "described", TriggerSpec: eventlog.TriggerSpec{Description: "for the board", CronSchedule: "@daily"}}},
		payloadOf{eventlog.EntityItem, &eventlog.ItemCreated{Name: "described", ItemSpec: eventlog.ItemSpec{Description: "for the board", RunDateTime: later}}})
	payloads = append(payloads, payloadOf{eventlog.EntityNode, &eventlog.NodeOpened{Process: "01JXS7E8000000000000000006", Stream: "01JXS7E8000000000000000005", Version: "v1.1.0"}})
	payloads = append(payloads, payloadOf{eventlog.EntityTrigger, &eventlog.TriggerCreated{Name: "in Berlin", TriggerSpec: eventlog.TriggerSpec{CronSchedule: "0 9 * * 1-5", TimeZone: "Europe/Berlin"}}})
	payloads = append(payloads, payloadOf{eventlog.EntityRun, &eventlog.RunCreated{Run: "run_03", ScheduledFor: noon, Name: "hello", Function: function, RunningUser: "ada", Try: true}})
	payloads = append(payloads, payloadOf{eventlog.EntityNode, &eventlog.NodeElected{Process: "01JXS7E8000000000000000006", Stream: "01JXS7E8000000000000000005", Version: "v1.2.0"}})
	payloads = append(payloads, payloadOf{eventlog.EntityFunction, &eventlog.Updated{Changes: jsontext.Value(`{"resolved":{"failure":7,"run":"run_01","error":"ValueError: gone","until_seq":12}}`)}})
	payloads = append(payloads,
		payloadOf{eventlog.EntityTrigger, &eventlog.TriggerFired{Run: "run_01jxs7e8000000000000000009", Name: "in Berlin", TimeZone: "Europe/Berlin"}},
		payloadOf{eventlog.EntityRun, &eventlog.RunCreated{Run: "run_04", Name: "in Berlin", Function: function, RetryOf: "run_01jxs7e8000000000000000009", TimeZone: "Europe/Berlin"}})
	payloads = append(payloads, payloadOf{eventlog.EntityRun, &eventlog.RunCreated{Run: "run_05", Name: "yesterday", Function: function, RetryOf: "run_04", FirstScheduledFor: noon}})
	payloads = append(payloads, payloadOf{eventlog.EntityFunction, &eventlog.FunctionCreated{Name: "dump", FunctionSpec: eventlog.FunctionSpec{Code: "c", Version: 1, FileSizeLimit: limit}}})
	payloads = append(payloads, ruleSamples(function)...)
	payloads = append(payloads, stepSamples(function, head, end, failure, &retry)...)
	payloads = append(payloads, payloadOf{eventlog.EntityRun, &eventlog.RunCreated{Run: "run_08", Name: "late", Function: function, RetryOf: "run_07", Rule: "rul_01", FirstKey: "backup"}})
	for _, entity := range []eventlog.Entity{eventlog.EntityItem, eventlog.EntityRun} {
		payloads = append(payloads, payloadOf{entity, &eventlog.CancelRequested{Reason: "the lead was closed"}})
	}
	payloads = append(payloads,
		payloadOf{eventlog.EntityRun, &eventlog.RunCreated{Run: "run_09", Name: "bill", RetryOf: "run_08", Partial: &eventlog.Partial{RunStep: eventlog.RunStep{Name: "bill"}, Marks: []string{"a"}}}},
		payloadOf{eventlog.EntityRun, &eventlog.Suspended{Calls: &eventlog.Calls{List: []eventlog.Call{{Result: jsontext.Value(`1`), Kept: "a"}}}}})
	payloads = append(payloads,
		payloadOf{eventlog.EntityRule, &eventlog.RuleCreated{Name: "outage", Spec: eventlog.RuleSpec{
			Subject: eventlog.Subjects{"down"}, CancelOn: []eventlog.CancelOn{{Subject: eventlog.Subjects{"up"}, Holds: new(eventlog.Duration)}},
		}}},
		payloadOf{eventlog.EntityMessage, &eventlog.MessageSent{Subject: "up", Effects: []eventlog.Effect{
			{Rule: "rul_01", Did: eventlog.DidRemember, Key: "db", Until: later}, {Rule: "rul_02", Did: eventlog.DidNothing, Key: "web", Item: "sci_01"},
		}}})
	payloads = append(payloads, payloadOf{eventlog.EntityItem, &eventlog.ItemCreated{Name: "mail", ItemSpec: eventlog.ItemSpec{ScheduledBy: "run_01"}, ScheduledIn: "follow up"}})
	for _, entity := range []eventlog.Entity{eventlog.EntityItem, eventlog.EntityRun} {
		payloads = append(payloads, payloadOf{entity, &eventlog.Signaled{Name: "done", PassedOn: &eventlog.PassedOn{Run: "run_01", User: "ada", Time: noon}}})
	}
	skipped := eventlog.RunStep{Name: "pay", Skipped: true, Condition: "data.ok is false: data.ok is nil"}
	payloads = append(payloads,
		payloadOf{eventlog.EntityItem, &eventlog.StepEnded{Number: 1, RunStep: skipped}}, payloadOf{eventlog.EntityRun, &eventlog.StepEnded{Number: 1, RunStep: skipped}},
		payloadOf{eventlog.EntityAutomation, &eventlog.AutomationCreated{Name: "later", Spec: eventlog.AutomationSpec{Steps: []eventlog.Step{
			{Name: "pause", Data: jsontext.Value(`{}`), Wait: &eventlog.StepWait{ForExpression: "{{ data.days }}d"}},
		}}}})
	payloads = append(payloads,
		payloadOf{eventlog.EntityCluster, &eventlog.ClusterRestored{Stream: "01JXS7E8000000000000000013", Reason: eventlog.RestoredFromBackup, BackupTime: noon}},
		payloadOf{eventlog.EntityCluster, &eventlog.ClusterResumed{Overdue: eventlog.OverdueSkip}},
		payloadOf{eventlog.EntityCluster, &eventlog.ClusterBackedUp{Seq: 12, Bytes: 4096}},
		payloadOf{eventlog.EntityCluster, &eventlog.ClusterResumed{Overdue: eventlog.OverdueRun, Runs: 3, Triggers: 1}})
	payloads = append(payloads,
		payloadOf{eventlog.EntityUser, &eventlog.RoleSet{Role: eventlog.RoleViewer}},
		payloadOf{eventlog.EntityUser, &eventlog.TokenCreated{Hash: "2c26b46b68ffc68f", Kind: eventlog.TokenSession, Name: "phone", Expires: later, From: "fcde2b2edba5"}},
		payloadOf{eventlog.EntityUser, &eventlog.TokenDeleted{Token: "2c26b46b68ff"}})
	payloads = append(payloads, hookSamples()...)
	payloads = append(payloads, payloadOf{eventlog.EntityUser, &eventlog.TokenDeleted{All: true}})
	payloads = append(payloads, limitSamples(function, head, end)...)
	payloads = append(payloads, calendarSamples(function)...)
	payloads = append(payloads, cutSamples()...)
	payloads = append(payloads, payloadOf{eventlog.EntityFunction, &eventlog.FunctionCreated{Name: "report", FunctionSpec: eventlog.FunctionSpec{
		Code: "c", Version: 1, Files: map[string]string{"shop/texts.py": "t", "shop/__init__.py": ""}, Lock: "l",
	}}})
	applied := &eventlog.Applied{Project: "shop", File: "report.py", Sent: map[string]string{"name": "01"}, Stored: map[string]string{"name": "02"}}
	payloads = append(payloads,
		payloadOf{eventlog.EntityFunction, &eventlog.FunctionCreated{Name: "report", FunctionSpec: eventlog.FunctionSpec{Code: "c", Version: 1, Applied: applied}}},
		payloadOf{eventlog.EntityTrigger, &eventlog.TriggerCreated{Name: "report", TriggerSpec: eventlog.TriggerSpec{CronSchedule: "@daily", Applied: applied}}})
	payloads = append(payloads, payloadOf{eventlog.EntityTrigger, &eventlog.TriggerCreated{Name: "renamed", TriggerSpec: eventlog.TriggerSpec{
		CronSchedule: "@daily", Applied: &eventlog.Applied{Project: "shop", File: "report.py", Was: []string{"report"}},
	}}})
	payloads = append(payloads, coldStartSamples(head)...)
	payloads = append(payloads, payloadOf{eventlog.EntityFunction, &eventlog.FunctionCreated{Name: "fetch", FunctionSpec: eventlog.FunctionSpec{Code: "c", Version: 1, Slots: 200}}})
	payloads = append(payloads, handBackSamples(head)...)
	payloads = append(payloads,
		payloadOf{eventlog.EntityRun, &eventlog.RunCreated{Run: "run_10", Name: "urgent", Priority: 7}},
		payloadOf{eventlog.EntityRun, &eventlog.Suspended{PlainKey: true}},
		payloadOf{eventlog.EntityItem, &eventlog.Suspended{PlainKey: true}},
		payloadOf{eventlog.EntityRun, &eventlog.Snoozed{Until: later, Holds: "lim_01", HoldsRevision: 2}},
		payloadOf{eventlog.EntityItem, &eventlog.Snoozed{Until: later, Holds: "lim_01", HoldsRevision: 2}},
		payloadOf{eventlog.EntityCluster, &eventlog.ClusterResumed{Overdue: eventlog.OverdueSkip, HoldSince: noon}})
	payloads = append(payloads, keptWorkSamples(head)...)
	payloads = append(payloads, fingerprintSamples(head)...)
	payloads = append(payloads,
		payloadOf{eventlog.EntityItem, &eventlog.RetryAdvanced{RetryAt: noon}},
		payloadOf{eventlog.EntityRun, &eventlog.RetryAdvanced{RetryAt: noon}})
	payloads = append(payloads, payloadOf{eventlog.EntityRule, &eventlog.RulePaused{KeepMessages: true}})
	payloads = append(payloads, payloadOf{eventlog.EntityHook, &eventlog.HookCreated{Name: "mail", Spec: eventlog.Hook{
		HookSpec: eventlog.HookSpec{Subject: "mail", Each: "body", Vendor: "sendgrid"},
	}}})
	payloads = append(payloads, payloadOf{eventlog.EntityMessage, &eventlog.MessageSent{
		Subject: "order", Rule: "rul_01", Effects: []eventlog.Effect{{Rule: "rul_01", Did: eventlog.DidCreate}},
	}})
	payloads = append(payloads,
		payloadOf{eventlog.EntityCluster, &eventlog.DrainStarted{Name: "n1"}},
		payloadOf{eventlog.EntityCluster, &eventlog.DrainEnded{Name: "n1"}},
		payloadOf{eventlog.EntityItem, &eventlog.Interrupted{RunAttempt: head, Reason: eventlog.InterruptionLost, Planned: true}},
		payloadOf{eventlog.EntityRun, &eventlog.Interrupted{RunAttempt: head, Reason: eventlog.InterruptionLost, Planned: true}})
	payloads = append(payloads,
		payloadOf{eventlog.EntityUser, &eventlog.IdentityLinked{Identity: "k3j4h5g6f7d2s7a2"}},
		payloadOf{eventlog.EntityUser, &eventlog.TokenCreated{Hash: "2c26b46b68ffc68f", Kind: eventlog.TokenSession, Identity: "k3j4h5g6f7d2s7a2"}},
		payloadOf{eventlog.EntityUser, &eventlog.IdentityUnlinked{Identity: "k3j4h5g6f7d2s7a2"}},
		payloadOf{eventlog.EntityUser, &eventlog.TokenDeleted{Sessions: true}})
	payloads = append(payloads, missingBackfillSamples()...)
	payloads = append(payloads, payloadOf{eventlog.EntityUser, &eventlog.TokenNarrowed{Token: "2c26b46b68ff", Only: []string{"item.create"}}})
	payloads = append(payloads,
		payloadOf{eventlog.EntitySecret, &eventlog.SecretCreated{Name: "API_KEY", Spec: eventlog.EncryptedValue{KeyID: "2c26b46b68ffc68f", Ciphertext: "c2VhbGVk"}}},
		payloadOf{eventlog.EntitySecret, &eventlog.Updated{Changes: jsontext.Value(`{"key_id":"2c26b46b68ffc68f","ciphertext":"YWdhaW4="}`)}},
		payloadOf{eventlog.EntitySecret, &eventlog.Deleted{Name: "API_KEY"}})
	payloads = append(payloads, handOverSamples(head)...)
	payloads = append(payloads, payloadOf{eventlog.EntityRun, &eventlog.RunCreated{
		Run: "run_11", Name: "hello", Try: true, Draft: &eventlog.Draft{Code: "c", Files: map[string]string{"a.py": "1"}, Lock: "greet==1"},
	}})
	payloads = append(payloads, formerUserSamples()...)
	payloads = append(payloads, payloadOf{eventlog.EntityFunction, &eventlog.FunctionCreated{
		Name: "task", FunctionSpec: eventlog.FunctionSpec{Code: "c", Version: 1, KeepWorker: true, KillAfter: 30e9},
	}})
	payloads = append(payloads,
		payloadOf{eventlog.EntityVariable, &eventlog.VariableCreated{Name: "SHOP_URL", Spec: eventlog.PlainValue{Value: "https://shop.example"}}},
		payloadOf{eventlog.EntityVariable, &eventlog.Updated{Changes: jsontext.Value(`{"value":""}`)}},
		payloadOf{eventlog.EntityVariable, &eventlog.Deleted{Name: "SHOP_URL"}})
	payloads = append(payloads, maskSamples(head)...)
	payloads = append(payloads, choiceSamples(head)...)
	payloads = append(payloads, inheritedUserSamples()...)
	payloads = append(payloads, payloadOf{eventlog.EntityCluster, &eventlog.ClusterResumed{Overdue: eventlog.OverdueSkip, Runs: 1, Waiting: 1}})
	payloads = append(payloads, resendSamples()...)
	payloads = append(payloads, workSamples()...)
	payloads = append(payloads, deliverySamples()...)
	payloads = append(payloads, payloadOf{eventlog.EntityCluster, &eventlog.ClusterRekeyed{
		KeyID: "9f86d081884c7d65", Values: []eventlog.RekeyedValue{{Record: "run_1", Step: 2, Replaces: "LCa0a2j_xo_5", Ciphertext: "YWdhaW4="}},
	}})
	payloads = append(payloads,
		payloadOf{eventlog.EntityFunction, &eventlog.FunctionPaused{Reason: "the bank is down"}},
		payloadOf{eventlog.EntityFunction, &eventlog.FunctionResumed{Reason: "it is back"}},
		payloadOf{eventlog.EntityItem, &eventlog.ItemCreated{Name: "in Chicago", TimeZone: "America/Chicago"}})
	payloads = append(payloads, fileSamples(head)...)
	merged := eventlog.Merged{Origins: []string{"schedule Payroll"}, OriginsLeftOut: 2}
	payloads = append(payloads,
		payloadOf{eventlog.EntityItem, &eventlog.ItemCreated{Name: "alert", ItemSpec: eventlog.ItemSpec{Data: jsontext.Value(`{}`)}, Merged: merged}},
		payloadOf{eventlog.EntityRun, &eventlog.RunCreated{Run: "run_12", Name: "alert", Merged: merged}})
	payloads = append(payloads, ruleSignalSamples()...)
	payloads = append(payloads,
		payloadOf{eventlog.EntityItem, &eventlog.ItemCreated{Name: "form", ItemSpec: eventlog.ItemSpec{Data: jsontext.Value(`{}`)}, DataFrom: "message"}},
		payloadOf{eventlog.EntityRun, &eventlog.RunCreated{Run: "run_13", Name: "form", DataFrom: "message"}})
	payloads = append(payloads, taskSamples()...)
	payloads = append(payloads, extraSamples(head)...)
	payloads = append(payloads, abortSamples(head)...)
	payloads = append(payloads, provenanceSamples()...)
	payloads = append(payloads, asyncSamples(head)...)
	payloads = append(payloads, endSamples(head, eventlog.Ended{Progress: &eventlog.Progress{Done: 2.5, Total: 10, Note: "rows"}})...)
	payloads = append(payloads, payloadOf{eventlog.EntityItem, &eventlog.ItemMerged{ID: "sci_1234567890123456"}})
	payloads = append(payloads, payloadOf{eventlog.EntityRun, &eventlog.Failed{RunAttempt: head, Error: eventlog.Error{Type: "Error", ClassPath: "_csv.Error"}}})
	payloads = append(payloads, fanOutSamples(head)...)
	payloads = append(payloads, maskWarningSamples()...)
	payloads = append(payloads, payloadOf{eventlog.EntityUser, &eventlog.TokenScoped{Token: "2c26b46b68ff", Patterns: []string{"shop.*"}}})
	payloads = append(payloads, fromRuleSamples(head)...)
	payloads = append(payloads, workIDSample())
	payloads = append(payloads, failureSamples()...)
	for _, entity := range []eventlog.Entity{eventlog.EntityRun, eventlog.EntityItem} {
		payloads = append(payloads, payloadOf{entity, &eventlog.Snoozed{Until: later, DoubtfulError: "ReadTimeout"}})
	}
	payloads = append(payloads, taskHashSample())
	for _, entity := range []eventlog.Entity{eventlog.EntityRun, eventlog.EntityItem} {
		declined := &eventlog.Declined{Error: "ReplayDiffers", Versions: []string{"5f0c"}}
		payloads = append(payloads, payloadOf{entity, &eventlog.Interrupted{RunAttempt: head, Reason: eventlog.InterruptionHandedBack, Declined: declined}})
	}
	payloads = append(payloads, codePoolSample())
	for _, entity := range []eventlog.Entity{eventlog.EntityRun, eventlog.EntityItem} {
		declined := &eventlog.Declined{Error: "ReplayDiffers", Versions: []string{"5f0c"}, FunctionVersion: 2}
		payloads = append(payloads,
			payloadOf{entity, &eventlog.Interrupted{RunAttempt: head, Reason: eventlog.InterruptionHandedBack, Declined: declined}},
			payloadOf{entity, &eventlog.Snoozed{Until: later, Holds: "fun_01", HoldsRevision: 2, TaskHash: "384707decccf"}})
	}
	for _, entity := range []eventlog.Entity{eventlog.EntityRun, eventlog.EntityItem} {
		payloads = append(payloads, payloadOf{entity, &eventlog.Canceled{RunAttempt: head, Moved: true}})
	}
	payloads = append(payloads, successorSamples(head)...)
	payloads = append(payloads, writerSample())
	payloads = append(payloads, checksumSamples(head)...)
	payloads = append(payloads, safeDefaultSamples(head)...)
	payloads = append(payloads, partOfSample(head))
	payloads = append(payloads, strictSamples(head)...)
	payloads = append(payloads, confidentialSamples()...)
	payloads = append(payloads, followSamples(head)...)
	payloads = append(payloads, payloadOf{eventlog.EntityUser, &eventlog.TokenScoped{Token: "2c26b46b68ff", Project: "shop", Also: []string{"run.signal"}}})
	payloads = append(payloads, triggerKeySamples()...)
	events := make([]eventlog.Event, len(payloads))
	for i, p := range payloads {
		events[i] = sample(i, p)
	}
	return events
}

// scheduleSamples are about triggers, automations and runs.
func scheduleSamples(function eventlog.Ref, head eventlog.RunAttempt, end eventlog.Ended, failure eventlog.Error, retry *eventlog.Retry) []payloadOf {
	automation := eventlog.Ref{ID: "aut_01jxs7e8000000000000000007", Name: "welcome"}
	steps := []eventlog.Step{{Name: "first", Function: function, Data: jsontext.Value(`{"a":1}`), When: "true", ContinueOnError: true}}
	data, hour := jsontext.Value(`{"report_type":"summary"}`), eventlog.Duration(3600e9)
	return []payloadOf{
		{eventlog.EntityAutomation, &eventlog.AutomationCreated{Name: "welcome", Spec: eventlog.AutomationSpec{Description: "greets", Steps: steps}}},
		{eventlog.EntityAutomation, &eventlog.Updated{Changes: jsontext.Value(`{"name":"hello","description":"","steps":[{"name":"first","function":{"id":"fun_01jxs7e8000000000000000001","name":"send_invoice"},"data":{"a":1},"when":"true","continue_on_error":true}]}`)}},
		{eventlog.EntityAutomation, &eventlog.Deleted{Name: "hello"}},
		{eventlog.EntityTrigger, &eventlog.TriggerCreated{Name: "Weekly Report", TriggerSpec: eventlog.TriggerSpec{
			CronSchedule: "0 12 * * 5", Function: function, Automation: automation, Data: data, Active: true,
			RunningUser: "ada", Overlap: eventlog.OverlapSkip, CatchUp: eventlog.CatchUpLatest, CatchUpWindow: hour, Jitter: hour,
			StartsAt: noon, EndsAt: later, Retry: retry, Anchor: noon, NextRun: later,
		}}},
		{eventlog.EntityTrigger, &eventlog.Updated{Changes: jsontext.Value(`{"name":"Daily","cron_schedule":"@daily","function":{"id":"fun_01jxs7e8000000000000000001","name":"send_invoice"},"automation":{"id":"aut_01jxs7e8000000000000000007","name":"welcome"},"data":{"report_type":"summary"},"running_user":"","overlap":"allow","catch_up":"none","catch_up_window":"1h","jitter":"1h","starts_at":"2025-06-15T15:06:40.000Z","ends_at":"2025-06-15T15:12:40.123Z","retry":{"max_attempts":3,"backoff":"5s","multiplier":1.5,"max_backoff":"1m"},"anchor":"2025-06-15T15:12:40.123Z","next_run":"2025-06-15T15:12:40.123Z"}`)}},
		{eventlog.EntityTrigger, &eventlog.TriggerPaused{Reason: "holidays"}},
		{eventlog.EntityTrigger, &eventlog.TriggerResumed{Reason: "back", NextRun: later}},
		{eventlog.EntityTrigger, &eventlog.Deleted{Name: "Daily"}},
		{eventlog.EntityTrigger, &eventlog.TriggerFired{
			Run: "run_01jxs7e8000000000000000008", Attempt: 1, ScheduledFor: noon, Due: later, Manual: true,
			Name: "Daily", Function: function, Automation: automation, Data: data, RunningUser: "ada", Retry: retry,
			Missed: &eventlog.Span{From: noon, To: later, Count: 3}, NextRun: later,
		}},
		{eventlog.EntityTrigger, &eventlog.TriggerSkipped{Span: eventlog.Span{From: noon, To: later, Count: 2}, Reason: eventlog.SkipOverlap, NextRun: later}},
		{eventlog.EntityRun, &eventlog.RunCreated{
			Run: "run_01jxs7e8000000000000000009", Attempt: 1, ScheduledFor: noon,
			Name: "hello", Function: function, Automation: automation, Data: data, RunningUser: "ada",
		}},
		{eventlog.EntityRun, &eventlog.Claimed{RunAttempt: head, Incarnation: "01JXS7E8000000000000000003", Pool: "default"}},
		{eventlog.EntityRun, &eventlog.Interrupted{RunAttempt: head, Reason: eventlog.InterruptionLost}},
		{eventlog.EntityRun, &eventlog.RetryScheduled{RunAttempt: head, Ended: end, RetryAt: later, Error: failure}},
		{eventlog.EntityRun, &eventlog.Completed{RunAttempt: head, Ended: end, Result: jsontext.Value(`{"sent":true}`)}},
		{eventlog.EntityRun, &eventlog.Failed{RunAttempt: head, Ended: end, Error: failure}},
		{eventlog.EntityRun, &eventlog.Canceled{RunAttempt: head, Ended: end, Reason: "not needed"}},
		// Fields that are newer than their type.
		{eventlog.EntityItem, &eventlog.ItemCreated{Name: "automated", ItemSpec: eventlog.ItemSpec{RunDateTime: later, Automation: automation}}},
		{eventlog.EntityItem, &eventlog.Updated{Changes: jsontext.Value(`{"automation":{"id":"aut_01jxs7e8000000000000000007","name":"welcome"}}`)}},
	}
}

// sandboxSamples are about limits and sandboxes. These fields are newer than their types.
func sandboxSamples(head eventlog.RunAttempt, end eventlog.Ended, failure eventlog.Error, timeout eventlog.Duration, limit eventlog.Size, retry eventlog.Retry) []payloadOf {
	end.Sandbox, end.Stopped = eventlog.SandboxRestricted, eventlog.StopKilled
	result := jsontext.Value(`{}`)
	return []payloadOf{
		{eventlog.EntityFunction, &eventlog.FunctionCreated{Name: "send_invoice", FunctionSpec: eventlog.FunctionSpec{
			Code: "c", Version: 1,
			Timeout: timeout, MemoryLimit: limit, Retry: retry, OnExecutorLoss: eventlog.LossRetry, Pool: "default",
			Isolation: eventlog.IsolationFresh, Sandbox: eventlog.SandboxIsolated, CPULimit: timeout,
			ProcessLimit: 64, FileLimit: 256, OutputLimit: 1 << 20, Env: []string{"API_KEY", "_x1"},
		}}},
		{eventlog.EntityFunction, &eventlog.Updated{Changes: jsontext.Value(`{"isolation":"fresh","sandbox":"none","cpu_limit":"1m30s","process_limit":32,"file_limit":64,"output_limit":"1GiB","env":[]}`)}},
		{eventlog.EntityItem, &eventlog.RetryScheduled{RunAttempt: head, Ended: end, RetryAt: later, Error: failure}},
		{eventlog.EntityItem, &eventlog.Completed{RunAttempt: head, Ended: end, Result: result}},
		{eventlog.EntityItem, &eventlog.Failed{RunAttempt: head, Ended: end, Error: failure}},
		{eventlog.EntityItem, &eventlog.Canceled{RunAttempt: head, Ended: end}},
		{eventlog.EntityRun, &eventlog.RetryScheduled{RunAttempt: head, Ended: end, RetryAt: later, Error: failure}},
		{eventlog.EntityRun, &eventlog.Completed{RunAttempt: head, Ended: end, Result: result}},
		{eventlog.EntityRun, &eventlog.Failed{RunAttempt: head, Ended: end, Error: failure}},
		{eventlog.EntityRun, &eventlog.Canceled{RunAttempt: head, Ended: end}},
	}
}

// ruleSamples are about keys, rules and messages.
func ruleSamples(function eventlog.Ref) []payloadOf {
	const rule, item, hour = "rul_01jxs7e8000000000000000011", "sci_01jxs7e8000000000000000002", eventlog.Duration(3600e9)
	return []payloadOf{
		{eventlog.EntityRule, &eventlog.RuleCreated{Name: "follow up", Spec: eventlog.RuleSpec{
			Description: "asks again", Subject: eventlog.Subjects{"crm.lead.created"}, When: "event.amount > 100", Key: "lead/{{ event.id }}",
			After: hour, Function: function, Automation: eventlog.Ref{ID: "aut_01jxs7e8000000000000000007", Name: "welcome"},
			Data: new(jsontext.Value(`{"to":"{{ event.email }}"}`)), RunningUser: "ada", Again: eventlog.AgainKeep, AtMostEvery: hour, Active: true,
			CancelOn: []eventlog.CancelOn{{Subject: eventlog.Subjects{"crm.lead.closed", "crm.*.lost"}, When: "event.final", Key: "lead/{{ event.lead }}"}},
		}}},
		{eventlog.EntityRule, &eventlog.Updated{Changes: jsontext.Value(`{"subject":["crm.lead.created","shop.>"],"data":null,"cancel_on":[]}`)}},
		{eventlog.EntityRule, &eventlog.RulePaused{Reason: "holidays"}},
		{eventlog.EntityRule, &eventlog.RuleResumed{Reason: "back"}},
		{eventlog.EntityRule, &eventlog.Deleted{Name: "follow up"}},
		{eventlog.EntityRule, &eventlog.RuleRead{Triggers: []string{"sts_01jxs7e8000000000000000010"}, Before: noon}},
		{eventlog.EntityMessage, &eventlog.MessageSent{Subject: "crm.lead.created", ID: "delivery-7", Data: jsontext.Value(`{"id":42}`), Effects: []eventlog.Effect{
			{Rule: rule, Did: eventlog.DidCreate, Key: "lead/42", Item: item, Due: later},
		}}},
		{eventlog.EntityMessage, &eventlog.MessageSent{Subject: "belfry.feed.item." + item + ".failed", Event: "01JXS7E8000000000000000000-13", Effects: []eventlog.Effect{
			{Rule: rule, Did: eventlog.DidFail, Error: "key: the message has no event.lead", Times: 2},
		}}},
		{eventlog.EntityItem, &eventlog.ItemCreated{Name: "follow up", ItemSpec: eventlog.ItemSpec{
			RunDateTime: later, Function: function, Key: "lead/42", Rule: rule, Count: 1, LedBy: []string{rule},
		}}},
		{eventlog.EntityItem, &eventlog.Updated{Changes: jsontext.Value(`{"count":2,"led_by":["` + rule + `"]}`)}},
		{eventlog.EntityRun, &eventlog.RunCreated{Run: "run_06", Name: "follow up", Function: function, Key: "lead/42", Count: 2, LedBy: []string{rule}}},
	}
}

// hookSamples are about a hook and its message.
func hookSamples() []payloadOf {
	return []payloadOf{
		{eventlog.EntityHook, &eventlog.HookCreated{Name: "stripe", Spec: eventlog.Hook{
			HookSpec: eventlog.HookSpec{Description: "payments", Subject: "stripe", SubjectFrom: "body.type", IDFrom: "body.id", Signature: eventlog.SignatureStripe, Secret: "STRIPE"},
			HookURL:  eventlog.HookURL{TokenHash: "9f86d081", Sender: "ada"},
		}}},
		{eventlog.EntityHook, &eventlog.Updated{Changes: jsontext.Value(`{"token_hash":"60303ae2","sender":"bob"}`)}},
		{eventlog.EntityHook, &eventlog.Deleted{Name: "stripe"}},
		{eventlog.EntityMessage, &eventlog.MessageSent{Subject: "stripe.paid", Hook: "hok_01jxs7e8000000000000000015", Effects: []eventlog.Effect{{Rule: "rul_01", Did: eventlog.DidCreate}}}},
	}
}

// sample returns the i-th sample, with all fields outside of data.
func sample(i int, p payloadOf) eventlog.Event {
	e := eventlog.Event{
		ID: fmt.Sprintf("01JXS7E8000000000000000000-%d", i), Source: "/belfry/n1", Time: noon, Revision: uint64(i) + 1, Prev: uint64(i) * 1000,
		Actor: "admin", Cause: "01JXS7E8000000000000000006", CauseIndex: i - 1, Entity: p.entity, Data: p.payload,
	}
	e.Subject = map[eventlog.Entity]string{
		eventlog.EntityFunction: "fun_01jxs7e8000000000000000001", eventlog.EntityUser: "ada", eventlog.EntityItem: "sci_01jxs7e8000000000000000002",
		eventlog.EntityNode: "n1", eventlog.EntityPartitions: "partitions",
		eventlog.EntityAutomation: "aut_01jxs7e8000000000000000007", eventlog.EntityTrigger: "sts_01jxs7e8000000000000000010",
		eventlog.EntityRun: "run_01jxs7e8000000000000000008", eventlog.EntityRule: "rul_01jxs7e8000000000000000011",
		eventlog.EntityMessage: "msg_01jxs7e8000000000000000012", eventlog.EntityCluster: "01JXS7E8000000000000000014",
		eventlog.EntityHook: "hok_01jxs7e8000000000000000015", eventlog.EntityLimit: "lim_01jxs7e8000000000000000016",
		eventlog.EntityCalendar: "cal_01jxs7e8000000000000000017", eventlog.EntitySecret: "sec_API_KEY",
		eventlog.EntityVariable: "var_SHOP_URL",
	}[e.Entity]
	e.Partition = eventlog.PartitionOf(e.Entity, e.Subject)
	return e
}

// The samples have all types in the order of eventlog.Types, and set each field of each.
func TestSamplesAreComplete(t *testing.T) {
	var types []eventlog.Type
	unset := map[eventlog.Type]map[string]bool{}
	for _, e := range samples() {
		v := reflect.ValueOf(e.Data).Elem()
		missing := unset[e.Type()]
		if missing == nil {
			types = append(types, e.Type())
			missing = map[string]bool{}
			unset[e.Type()] = missing
			for _, f := range reflect.VisibleFields(v.Type()) {
				missing[f.Name] = true
			}
		}
		for _, f := range reflect.VisibleFields(v.Type()) {
			if !v.FieldByIndex(f.Index).IsZero() {
				delete(missing, f.Name)
			}
		}
	}
	for typ, missing := range unset {
		for field := range missing {
			t.Errorf("no sample of %s sets %s", typ, field)
		}
	}
	if !reflect.DeepEqual(types, eventlog.Types()) {
		t.Errorf("the types of the samples are %v, want %v", types, eventlog.Types())
	}
}

// encode returns a commit with the events.
func encode(t testing.TB, events ...eventlog.Event) []byte {
	t.Helper()
	encoded := make([]eventlog.Encoded, len(events))
	before := make([]uint64, len(events))
	size := 2
	for i := range events {
		var err error
		if encoded[i], err = eventlog.Encode(&events[i]); err != nil {
			t.Fatal(err)
		}
		before[i] = events[i].Before()
		size += encoded[i].Size()
	}
	commit := eventlog.AppendCommit(nil, encoded, before)
	if len(commit) > size {
		t.Fatalf("a commit has %d bytes, more than the %d that Size promised", len(commit), size)
	}
	return commit
}

func decode(t testing.TB, commit []byte) []eventlog.Event {
	t.Helper()
	events, err := eventlog.Decode(commit)
	if err != nil {
		t.Fatalf("%v\n%s", err, commit)
	}
	return events
}

// wantEvents fails unless the events are equal.
func wantEvents(t testing.TB, got, want []eventlog.Event) {
	t.Helper()
	if len(got) != len(want) {
		t.Fatalf("got %d events, want %d", len(got), len(want))
	}
	for i := range want {
		if !reflect.DeepEqual(got[i], want[i]) {
			t.Errorf("event %d:\n got %+v\n     %+v\nwant %+v\n     %+v", i, got[i], got[i].Data, want[i], want[i].Data)
		}
	}
}

// missingBackfillSamples are the events of a backfill that lists its times.
func missingBackfillSamples() []payloadOf {
	const at, day = eventlog.Time(1_750_000_000_000), 86_400_000
	missing := &eventlog.MissingTimes{Times: []eventlog.MissingTime{
		{ScheduledFor: at, MovedFrom: at - day}, {ScheduledFor: at + day, Also: []eventlog.Time{at + day + 1000}},
	}}
	return []payloadOf{
		{eventlog.EntityTrigger, &eventlog.BackfillStarted{Span: missing.Span(), Missing: missing}},
		{eventlog.EntityTrigger, &eventlog.BackfillSkipped{ScheduledFor: at, Run: "run_1", BackfillStep: eventlog.BackfillStep{Next: at + day}}},
	}
}

// coldStartSamples are the ends of attempts that needed a new worker.
func coldStartSamples(head eventlog.RunAttempt) []payloadOf {
	return endSamples(head, eventlog.Ended{ColdStart: &eventlog.ColdStart{Reason: "first", LoadMS: 412}})
}

// endSamples are all events that contain the end of an attempt.
func endSamples(head eventlog.RunAttempt, end eventlog.Ended) (payloads []payloadOf) {
	for _, entity := range []eventlog.Entity{eventlog.EntityItem, eventlog.EntityRun} {
		for _, data := range []eventlog.Payload{
			&eventlog.Completed{RunAttempt: head, Ended: end, Result: jsontext.Value(`1`)},
			&eventlog.Failed{RunAttempt: head, Ended: end},
			&eventlog.Canceled{RunAttempt: head, Ended: end},
			&eventlog.RetryScheduled{RunAttempt: head, Ended: end},
			&eventlog.Suspended{RunAttempt: head, Ended: end},
			&eventlog.Snoozed{RunAttempt: head, Ended: end},
		} {
			payloads = append(payloads, payloadOf{entity, data})
		}
	}
	return payloads
}

// extraSamples have a line of output with extra fields.
func extraSamples(head eventlog.RunAttempt) []payloadOf {
	line := eventlog.LogLine{Stream: "log", Text: "INFO root: paid", Extra: new(jsontext.Value(`{"order":"A-4711"}`))}
	end := eventlog.Ended{Logs: []eventlog.LogLine{line}}
	return []payloadOf{{eventlog.EntityRun, &eventlog.Completed{RunAttempt: head, Ended: end, Result: jsontext.Value(`1`)}}}
}
