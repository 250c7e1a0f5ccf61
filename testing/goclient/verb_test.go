package goclient

import (
	"context"
	"encoding/json/jsontext"
	"slices"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

// errorOf returns the error of a call without its answer.
func errorOf[T any](_ T, err error) error { return err }

// verbs has a call for each verb of the API, the body that it sends, and whether it changes something.
func verbs() map[string]struct {
	call  func(context.Context, *client.Client) error
	body  string
	write bool
} {
	type c = *client.Client
	type ctx = context.Context
	name, reason := "hello", "no longer needed"
	ref := &api.RefInput{IDOrName: "hello"}
	return map[string]struct {
		call  func(ctx, c) error
		body  string
		write bool
	}{
		"function.create": {func(x ctx, c c) error {
			return errorOf(c.Functions().Create(x, api.FunctionInput{Name: &name, Code: &reason}))
		}, `{"name":"hello","code":"no longer needed"}`, true},
		"function.get":   {func(x ctx, c c) error { return errorOf(c.Functions().Get(x, "hello")) }, `{"name":"hello"}`, false},
		"function.count": {func(x ctx, c c) error { return errorOf(c.Functions().Count(x, api.NamedList{Name: "hel"})) }, `{"name":"hel"}`, false},
		"function.list": {func(x ctx, c c) error {
			return errorOf(c.Functions().List(x, api.NamedList{List: api.List{Cursor: "7"}, Name: "hel"}))
		}, `{"cursor":"7","name":"hel"}`, false},
		"function.update":   {func(x ctx, c c) error { return errorOf(c.Functions().Update(x, api.FunctionInput{ID: "fun_1"})) }, `{"id":"fun_1"}`, true},
		"function.delete":   {func(x ctx, c c) error { return errorOf(c.Functions().Delete(x, api.Delete{ID: "fun_1"})) }, `{"id":"fun_1"}`, true},
		"function.callers":  {func(x ctx, c c) error { return errorOf(c.FunctionCallers(x, api.CallersInput{})) }, `{}`, false},
		"function.health":   {func(x ctx, c c) error { return errorOf(c.FunctionHealth(x, api.HealthInput{})) }, `{}`, false},
		"function.versions": {func(x ctx, c c) error { return errorOf(c.FunctionVersions(x, "fun_1")) }, `{"id":"fun_1"}`, false},

		"function.pause":     {func(x ctx, c c) error { return errorOf(c.PauseFunction(x, api.Pause{ID: "fun_1"})) }, `{"id":"fun_1"}`, true},
		"function.resume":    {func(x ctx, c c) error { return errorOf(c.ResumeFunction(x, api.Pause{ID: "fun_1"})) }, `{"id":"fun_1"}`, true},
		"function.lock":      {func(x ctx, c c) error { return errorOf(c.LockFunction(x, api.LockInput{Code: "x"})) }, `{"code":"x"}`, false},
		"function.run_draft": {func(x ctx, c c) error { return errorOf(c.RunDraft(x, api.DraftRun{ID: "f", Code: "c"})) }, `{"id":"f","code":"c"}`, true},
		"function.templates": {func(x ctx, c c) error { return errorOf(c.FunctionTemplates(x)) }, `{}`, false},
		"function.run":       {func(x ctx, c c) error { return errorOf(c.RunFunction(x, api.Call{ID: "hello", Wait: "30s"})) }, `{"id":"hello","wait":"30s"}`, true},

		"trigger.create": {func(x ctx, c c) error {
			return errorOf(c.Triggers().Create(x, api.TriggerInput{Name: &name, CronSchedule: &name, Function: ref}))
		}, `{"name":"hello","cron_schedule":"hello","function":"hello"}`, true},
		"trigger.get":     {func(x ctx, c c) error { return errorOf(c.Triggers().Get(x, "hello")) }, `{"name":"hello"}`, false},
		"trigger.count":   {func(x ctx, c c) error { return errorOf(c.Triggers().Count(x, api.TriggerList{Name: "hel"})) }, `{"name":"hel"}`, false},
		"trigger.list":    {func(x ctx, c c) error { return errorOf(c.Triggers().List(x, api.TriggerList{Function: ref})) }, `{"function":"hello"}`, false},
		"trigger.update":  {func(x ctx, c c) error { return errorOf(c.Triggers().Update(x, api.TriggerInput{ID: "sts_1"})) }, `{"id":"sts_1"}`, true},
		"trigger.delete":  {func(x ctx, c c) error { return errorOf(c.Triggers().Delete(x, api.Delete{ID: "sts_1"})) }, `{"id":"sts_1"}`, true},
		"trigger.ledger":  {func(x ctx, c c) error { return errorOf(c.TriggerLedger(x, api.TriggerLedger{ID: "sts_1"})) }, `{"id":"sts_1"}`, false},
		"trigger.pause":   {func(x ctx, c c) error { return errorOf(c.PauseTrigger(x, api.Pause{ID: "sts_1", Reason: reason})) }, `{"id":"sts_1","reason":"no longer needed"}`, true},
		"trigger.resume":  {func(x ctx, c c) error { return errorOf(c.ResumeTrigger(x, api.Pause{ID: "sts_1"})) }, `{"id":"sts_1"}`, true},
		"trigger.run":     {func(x ctx, c c) error { return errorOf(c.RunTrigger(x, api.TriggerRun{ID: "sts_1"})) }, `{"id":"sts_1"}`, true},
		"trigger.preview": {func(x ctx, c c) error { return errorOf(c.PreviewTrigger(x, api.Preview{CronSchedule: "@daily"})) }, `{"cron_schedule":"@daily"}`, false},
		"trigger.backfill": {func(x ctx, c c) error {
			return errorOf(c.BackfillTrigger(x, api.TriggerBackfill{ID: "sts_1", From: "2026-01-01"}))
		}, `{"id":"sts_1","from":"2026-01-01"}`, true},
		"trigger.pause_many": {func(x ctx, c c) error {
			return errorOf(c.PauseTriggers(x, api.PauseTriggers{TriggerList: api.TriggerList{Key: "c/*"}}))
		}, `{"key":"c/*"}`, true},
		"trigger.resume_many": {func(x ctx, c c) error {
			return errorOf(c.ResumeTriggers(x, api.ResumeTriggers{TriggerList: api.TriggerList{Key: "c/*"}}))
		}, `{"key":"c/*"}`, true},
		"trigger.delete_many": {func(x ctx, c c) error {
			return errorOf(c.DeleteTriggers(x, api.DeleteTriggers{TriggerList: api.TriggerList{Key: "c/*"}}))
		}, `{"key":"c/*"}`, true},
		"trigger.settle": {func(x ctx, c c) error {
			return errorOf(c.SettleTrigger(x, api.TriggerSettle{ID: "sts_1", Time: "2026-01-01", Undo: true}))
		}, `{"id":"sts_1","time":"2026-01-01","undo":true}`, true},

		"rule.create": {func(x ctx, c c) error {
			return errorOf(c.Rules().Create(x, api.RuleInput{Name: &name, Subject: []string{"a.b"}}))
		}, `{"name":"hello","subject":"a.b"}`, true},
		"rule.get":    {func(x ctx, c c) error { return errorOf(c.Rules().Get(x, "hello")) }, `{"name":"hello"}`, false},
		"rule.count":  {func(x ctx, c c) error { return errorOf(c.Rules().Count(x, api.NamedList{Name: "hel"})) }, `{"name":"hel"}`, false},
		"rule.list":   {func(x ctx, c c) error { return errorOf(c.Rules().List(x, api.NamedList{})) }, `{}`, false},
		"rule.update": {func(x ctx, c c) error { return errorOf(c.Rules().Update(x, api.RuleInput{ID: "rul_1"})) }, `{"id":"rul_1"}`, true},
		"rule.delete": {func(x ctx, c c) error { return errorOf(c.Rules().Delete(x, api.Delete{ID: "rul_1"})) }, `{"id":"rul_1"}`, true},
		"rule.pause":  {func(x ctx, c c) error { return errorOf(c.PauseRule(x, api.Pause{ID: "rul_1"})) }, `{"id":"rul_1"}`, true},
		"rule.resume": {func(x ctx, c c) error { return errorOf(c.ResumeRule(x, api.Pause{ID: "rul_1"})) }, `{"id":"rul_1"}`, true},
		"rule.test":   {func(x ctx, c c) error { return errorOf(c.TestRule(x, api.RuleTest{Run: "run_1"})) }, `{"run":"run_1"}`, false},

		"rule.messages":     {func(x ctx, c c) error { return errorOf(c.RuleMessages(x, api.RuleMessagesInput{ID: "rul_1"})) }, `{"id":"rul_1"}`, false},
		"message.unmatched": {func(x ctx, c c) error { return errorOf(c.UnmatchedMessages(x, api.UnmatchedInput{})) }, `{}`, false},
		"message.send":      {func(x ctx, c c) error { return errorOf(c.SendMessage(x, api.Message{Subject: "a.b"})) }, `{"subject":"a.b"}`, true},
		"message.send_many": {func(x ctx, c c) error { return errorOf(c.SendMessages(x, api.Messages{})) }, `{"messages":[]}`, true},

		"hook.create":     {func(x ctx, c c) error { return errorOf(c.Hooks().Create(x, api.HookInput{Name: &name})) }, `{"name":"hello"}`, true},
		"hook.get":        {func(x ctx, c c) error { return errorOf(c.Hooks().Get(x, "hello")) }, `{"name":"hello"}`, false},
		"hook.count":      {func(x ctx, c c) error { return errorOf(c.Hooks().Count(x, api.NamedList{})) }, `{}`, false},
		"hook.list":       {func(x ctx, c c) error { return errorOf(c.Hooks().List(x, api.NamedList{})) }, `{}`, false},
		"hook.update":     {func(x ctx, c c) error { return errorOf(c.Hooks().Update(x, api.HookInput{ID: "hok_1"})) }, `{"id":"hok_1"}`, true},
		"hook.delete":     {func(x ctx, c c) error { return errorOf(c.Hooks().Delete(x, api.Delete{ID: "hok_1"})) }, `{"id":"hok_1"}`, true},
		"hook.renew":      {func(x ctx, c c) error { return errorOf(c.RenewHook(x, api.HookRenew{ID: "hok_1"})) }, `{"id":"hok_1"}`, true},
		"hook.deliveries": {func(x ctx, c c) error { return errorOf(c.HookDeliveries(x, api.HookDeliveriesInput{ID: "hok_1"})) }, `{"id":"hok_1"}`, false},

		"secret.set":    {func(x ctx, c c) error { return errorOf(c.SetSecret(x, api.SecretSet{Name: "A", Value: "b"})) }, `{"name":"A","value":"b"}`, true},
		"secret.list":   {func(x ctx, c c) error { return errorOf(c.Secrets(x)) }, `{}`, false},
		"secret.delete": {func(x ctx, c c) error { return errorOf(c.DeleteSecret(x, api.SecretDelete{Name: "A"})) }, `{"name":"A"}`, true},
		"secret.rekey":  {func(x ctx, c c) error { return errorOf(c.RekeySecrets(x, api.SecretRekey{})) }, `{}`, true},
		"secret.check":  {func(x ctx, c c) error { return errorOf(c.CheckSecrets(x, api.SecretCheck{ID: "fun_1"})) }, `{"id":"fun_1"}`, false},

		"variable.set":    {func(x ctx, c c) error { return errorOf(c.SetVariable(x, api.VariableSet{Name: "A"})) }, `{"name":"A","value":""}`, true},
		"variable.list":   {func(x ctx, c c) error { return errorOf(c.Variables(x)) }, `{}`, false},
		"variable.delete": {func(x ctx, c c) error { return errorOf(c.DeleteVariable(x, api.VariableDelete{Name: "A"})) }, `{"name":"A"}`, true},

		"limit.create": {func(x ctx, c c) error { return errorOf(c.Limits().Create(x, api.LimitInput{Name: &name})) }, `{"name":"hello"}`, true},
		"limit.get":    {func(x ctx, c c) error { return errorOf(c.Limits().Get(x, "lim_1")) }, `{"id":"lim_1"}`, false},
		"limit.count":  {func(x ctx, c c) error { return errorOf(c.Limits().Count(x, api.NamedList{})) }, `{}`, false},
		"limit.list":   {func(x ctx, c c) error { return errorOf(c.Limits().List(x, api.NamedList{})) }, `{}`, false},
		"limit.update": {func(x ctx, c c) error { return errorOf(c.Limits().Update(x, api.LimitInput{ID: "lim_1"})) }, `{"id":"lim_1"}`, true},
		"limit.delete": {func(x ctx, c c) error { return errorOf(c.Limits().Delete(x, api.Delete{ID: "lim_1"})) }, `{"id":"lim_1"}`, true},
		"limit.pause":  {func(x ctx, c c) error { return errorOf(c.PauseLimit(x, api.LimitPause{ID: "lim_1", Group: new("")})) }, `{"id":"lim_1","group":""}`, true},
		"limit.resume": {func(x ctx, c c) error { return errorOf(c.ResumeLimit(x, api.LimitPause{ID: "lim_1"})) }, `{"id":"lim_1"}`, true},

		"calendar.create": {func(x ctx, c c) error { return errorOf(c.Calendars().Create(x, api.CalendarInput{Name: &name})) }, `{"name":"hello"}`, true},
		"calendar.get":    {func(x ctx, c c) error { return errorOf(c.Calendars().Get(x, "cal_1")) }, `{"id":"cal_1"}`, false},
		"calendar.count":  {func(x ctx, c c) error { return errorOf(c.Calendars().Count(x, api.NamedList{})) }, `{}`, false},
		"calendar.list":   {func(x ctx, c c) error { return errorOf(c.Calendars().List(x, api.NamedList{})) }, `{}`, false},
		"calendar.update": {func(x ctx, c c) error { return errorOf(c.Calendars().Update(x, api.CalendarInput{ID: "cal_1"})) }, `{"id":"cal_1"}`, true},
		"calendar.delete": {func(x ctx, c c) error { return errorOf(c.Calendars().Delete(x, api.Delete{ID: "cal_1"})) }, `{"id":"cal_1"}`, true},

		"automation.create": {func(x ctx, c c) error {
			return errorOf(c.Automations().Create(x, api.AutomationInput{Name: &name, Steps: []api.StepInput{{Name: &name, Function: ref}}}))
		}, `{"name":"hello","steps":[{"name":"hello","function":"hello"}]}`, true},
		"automation.get":    {func(x ctx, c c) error { return errorOf(c.Automations().Get(x, "aut_1")) }, `{"id":"aut_1"}`, false},
		"automation.count":  {func(x ctx, c c) error { return errorOf(c.Automations().Count(x, api.NamedList{Name: "hel"})) }, `{"name":"hel"}`, false},
		"automation.list":   {func(x ctx, c c) error { return errorOf(c.Automations().List(x, api.NamedList{})) }, `{}`, false},
		"automation.update": {func(x ctx, c c) error { return errorOf(c.Automations().Update(x, api.AutomationInput{ID: "aut_1"})) }, `{"id":"aut_1"}`, true},
		"automation.delete": {func(x ctx, c c) error { return errorOf(c.Automations().Delete(x, api.Delete{ID: "aut_1"})) }, `{"id":"aut_1"}`, true},
		"automation.run":    {func(x ctx, c c) error { return errorOf(c.RunAutomation(x, api.Call{ID: "aut_1"})) }, `{"id":"aut_1"}`, true},

		"user.create": {func(x ctx, c c) error {
			return errorOf(c.Users().Create(x, api.UserInput{ID: "bob", Fields: map[string]jsontext.Value{"plan": jsontext.Value(`"pro"`)}}))
		}, `{"id":"bob","plan":"pro"}`, true},
		"user.get":    {func(x ctx, c c) error { return errorOf(c.Users().Get(x, "bob")) }, `{"id":"bob"}`, false},
		"user.count":  {func(x ctx, c c) error { return errorOf(c.Users().Count(x, api.NamedList{Name: "hel"})) }, `{"name":"hel"}`, false},
		"user.list":   {func(x ctx, c c) error { return errorOf(c.Users().List(x, api.NamedList{})) }, `{}`, false},
		"user.update": {func(x ctx, c c) error { return errorOf(c.Users().Update(x, api.UserInput{ID: "bob"})) }, `{"id":"bob"}`, true},
		"user.delete": {func(x ctx, c c) error { return errorOf(c.Users().Delete(x, api.Delete{ID: "bob"})) }, `{"id":"bob"}`, true},

		"user.token_create": {func(x ctx, c c) error { return errorOf(c.CreateToken(x, api.TokenCreate{Name: "ci"})) }, `{"name":"ci"}`, true},
		"user.token_list":   {func(x ctx, c c) error { return errorOf(c.ListTokens(x, api.TokenList{ID: "bob"})) }, `{"id":"bob"}`, false},
		"user.token_delete": {func(x ctx, c c) error { return errorOf(c.DeleteToken(x, api.TokenDelete{Token: "3f9a1c07b2e4"})) }, `{"token":"3f9a1c07b2e4"}`, true},
		"user.link":         {func(x ctx, c c) error { return errorOf(c.CreateLink(x, api.LinkCreate{ID: "bob"})) }, `{"id":"bob"}`, true},
		"user.set_role":     {func(x ctx, c c) error { return errorOf(c.SetRole(x, api.SetRole{ID: "bob", Role: "viewer"})) }, `{"id":"bob","role":"viewer"}`, true},
		"user.roles":        {func(x ctx, c c) error { return errorOf(c.Roles(x, api.RoleList{})) }, `{}`, false},

		"item.create": {func(x ctx, c c) error { return errorOf(c.Items().Create(x, api.ItemInput{Name: &name, Function: ref})) }, `{"name":"hello","function":"hello"}`, true},
		"item.create_many": {func(x ctx, c c) error {
			return errorOf(c.CreateItems(x, api.ItemsInput{Items: []jsontext.Value{jsontext.Value(`{"name":1,"name":2}`)}}))
		}, `{"items":[{"name":1,"name":2}]}`, true},
		"item.get": {func(x ctx, c c) error { return errorOf(c.Items().Get(x, "sci_1")) }, `{"id":"sci_1"}`, false},
		"item.search": {func(x ctx, c c) error {
			return lastError(c.SearchItems(x, api.ItemSearch{Text: "ann"}))
		}, `{"text":"ann"}`, false},
		"run.search": {func(x ctx, c c) error {
			return lastError(c.SearchRuns(x, api.RunSearch{Text: "ann"}))
		}, `{"text":"ann"}`, false},
		"item.count": {func(x ctx, c c) error {
			return errorOf(c.Items().Count(x, api.ItemList{ItemFilter: api.ItemFilter{Name: "hel"}}))
		}, `{"name":"hel"}`, false},
		"item.list": {func(x ctx, c c) error {
			return errorOf(c.Items().List(x, api.ItemList{ItemFilter: api.ItemFilter{Status: api.Queued, Function: ref}}))
		}, `{"status":"Queued","function":"hello"}`, false},
		"item.update": {func(x ctx, c c) error { return errorOf(c.Items().Update(x, api.ItemInput{ID: "sci_1"})) }, `{"id":"sci_1"}`, true},
		"item.start":  {func(x ctx, c c) error { return errorOf(c.StartItem(x, api.ItemStart{ID: "sci_1"})) }, `{"id":"sci_1"}`, true},
		"item.cancel": {func(x ctx, c c) error { return errorOf(c.CancelItem(x, api.Cancel{ID: "sci_1", Reason: reason})) }, `{"id":"sci_1","reason":"no longer needed"}`, true},
		"item.update_many": {func(x ctx, c c) error {
			return errorOf(c.MoveItems(x, api.UpdateMany{ItemFilter: api.ItemFilter{Function: ref}, Set: api.ItemMove{By: "1h"}}))
		}, `{"function":"hello","set":{"by":"1h"}}`, true},
		"item.cancel_many": {func(x ctx, c c) error {
			return errorOf(c.CancelItems(x, api.CancelMany{ItemFilter: api.ItemFilter{Function: ref}, DryRun: true}))
		}, `{"function":"hello","dry_run":true}`, true},

		"run.get":           {func(x ctx, c c) error { return errorOf(c.GetRun(x, "run_1")) }, `{"id":"run_1"}`, false},
		"run.timeline":      {func(x ctx, c c) error { return errorOf(c.Timeline(x, api.Timeline{Trigger: "sts_1"})) }, `{"trigger":"sts_1"}`, false},
		"run.recent":        {func(x ctx, c c) error { return errorOf(c.RecentRuns(x, api.Recent{Triggers: []string{"sts_1"}})) }, `{"triggers":["sts_1"]}`, false},
		"run.queues":        {func(x ctx, c c) error { return errorOf(c.Queues(x, api.QueuesInput{Pool: "mail"})) }, `{"pool":"mail"}`, false},
		"run.queue_history": {func(x ctx, c c) error { return errorOf(c.QueueHistory(x, api.QueueHistory{Pool: "mail"})) }, `{"pool":"mail"}`, false},
		"run.family":        {func(x ctx, c c) error { return errorOf(c.RunFamily(x, api.Lineage{ID: "run_1"})) }, `{"id":"run_1"}`, false},
		"run.stats":         {func(x ctx, c c) error { return errorOf(c.RunStats(x, api.Stats{Trigger: "sts_1"})) }, `{"trigger":"sts_1"}`, false},
		"run.failures":      {func(x ctx, c c) error { return errorOf(c.Failures(x, api.Failures{Since: "2026-11-24T10:00:00Z"})) }, `{"since":"2026-11-24T10:00:00Z"}`, false},
		"run.resolve":       {func(x ctx, c c) error { return errorOf(c.ResolveFailure(x, "run_1")) }, `{"id":"run_1"}`, true},
		"run.reopen":        {func(x ctx, c c) error { return errorOf(c.ReopenFailure(x, "run_1")) }, `{"id":"run_1"}`, true},
		"run.count":         {func(x ctx, c c) error { return errorOf(c.CountRuns(x, api.RunList{Name: "hel"})) }, `{"name":"hel"}`, false},
		"run.list":          {func(x ctx, c c) error { return errorOf(c.ListRuns(x, api.RunList{Item: "sci_1"})) }, `{"item":"sci_1"}`, false},
		"run.logs":          {func(x ctx, c c) error { return errorOf(c.RunLogs(x, "run_1")) }, `{"id":"run_1"}`, false},
		"run.cancel":        {func(x ctx, c c) error { return errorOf(c.CancelRun(x, api.Cancel{ID: "run_1"})) }, `{"id":"run_1"}`, true},
		"run.signal":        {func(x ctx, c c) error { return errorOf(c.SignalRun(x, api.Signal{Key: "k", Name: "go"})) }, `{"key":"k","name":"go"}`, true},
		"run.skip":          {func(x ctx, c c) error { return errorOf(c.SkipWait(x, api.Skip{ID: "run_1"})) }, `{"id":"run_1"}`, true},
		"run.retry":         {func(x ctx, c c) error { return errorOf(c.RetryRun(x, api.Call{ID: "run_1", Wait: "30s"})) }, `{"id":"run_1","wait":"30s"}`, true},
		"run.cancel_many": {func(x ctx, c c) error {
			return errorOf(c.CancelRuns(x, api.CancelRuns{RunList: api.RunList{Key: "k/*"}, Reason: "gone"}))
		}, `{"key":"k/*","reason":"gone"}`, true},
		"run.retry_many": {func(x ctx, c c) error {
			return errorOf(c.RetryRuns(x, api.RetryMany{RunList: api.RunList{Since: "12h"}, DryRun: true}))
		}, `{"since":"12h","dry_run":true}`, true},

		"cluster.executors":     {func(x ctx, c c) error { return errorOf(c.Executors(x, api.ExecutorsInput{})) }, `{}`, false},
		"cluster.status":        {func(x ctx, c c) error { return errorOf(c.ClusterStatus(x)) }, `{}`, false},
		"cluster.remove":        {func(x ctx, c c) error { return errorOf(c.RemoveNode(x, "n4")) }, `{"name":"n4"}`, true},
		"cluster.record_backup": {func(x ctx, c c) error { return c.RecordBackup(x, api.RecordBackup{Seq: 7, Bytes: 9}) }, `{"seq":7,"bytes":9}`, true},
		"project.list":          {func(x ctx, c c) error { return errorOf(c.Projects(x)) }, `{}`, false},
		"project.deploy":        {func(x ctx, c c) error { return errorOf(c.Deploy(x, api.Deploy{})) }, `{"changes":[]}`, true},
		"cluster.settings":      {func(x ctx, c c) error { return errorOf(c.ClusterSettings(x)) }, `{}`, false},
		"cluster.reload":        {func(x ctx, c c) error { return errorOf(c.ReloadCluster(x)) }, `{}`, true},
		"cluster.resume":        {func(x ctx, c c) error { return errorOf(c.ResumeCluster(x, api.ClusterResume{Overdue: "skip"})) }, `{"overdue":"skip"}`, true},
		"run.files":             {func(x ctx, c c) error { return errorOf(c.RunFiles(x, "run_1")) }, `{"id":"run_1"}`, false},
		"history.set":           {func(x ctx, c c) error { return errorOf(c.SetHistory(x, api.HistorySet{Keep: new(api.KeepMin)})) }, `{"keep":"1h"}`, true},
		"history.cut":           {func(x ctx, c c) error { return errorOf(c.CutHistory(x)) }, `{}`, true},
		"cluster.transfer":      {func(x ctx, c c) error { return errorOf(c.TransferLead(x, "n2")) }, `{"to":"n2"}`, true},
		"audit.events":          {func(x ctx, c c) error { return errorOf(c.AuditEvents(x, api.AuditEvents{Entity: "item"})) }, `{"entity":"item"}`, false},
		"audit.at":              {func(x ctx, c c) error { return errorOf(c.AuditAt(x, api.AuditAt{ID: "sts_1", Seq: 7})) }, `{"id":"sts_1","seq":7}`, false},
		"audit.seal":            {func(x ctx, c c) error { return errorOf(c.AuditSeal(x)) }, `{}`, false},
		"audit.verify":          {func(x ctx, c c) error { return errorOf(c.VerifyAudit(x, "ver_1", nil)) }, `{"id":"ver_1","wait":"1s"}`, false},
	}
}

// A method or Call sends each operation. Only writes have a request id, each a new one.
func TestEveryOperationIsSent(t *testing.T) {
	inBubble(t, func(int, *nats.Msg) *nats.Msg { return success(`{}`) }, func(t *testing.T, b *belfry) {
		c := b.client()
		defer c.Close()
		cases := verbs()
		for _, operation := range api.Operations() {
			test, hasMethod := cases[operation.Name]
			delete(cases, operation.Name)
			if !hasMethod {
				test.body = `{}`
				test.write = !operation.Has(api.TraitRead)
				test.call = func(ctx context.Context, c *client.Client) error {
					_, err := client.Call[any](ctx, c, operation.Name, nil)
					return err
				}
			}

			if err := test.call(t.Context(), c); err != nil {
				t.Fatalf("%s: %v", operation.Name, err)
			}

			sent := b.requests()
			got := sent[len(sent)-1]
			if want := "belfry.api.ann." + operation.Name; got.Subject != want {
				t.Errorf("the subject is %s, want %s", got.Subject, want)
			}
			if string(got.Data) != test.body {
				t.Errorf("%s sends %s, want %s", operation.Name, got.Data, test.body)
			}
			if id := got.Header.Get(api.HeaderRequestID); (id != "") != test.write {
				t.Errorf("%s has the request id %q, want one: %v", operation.Name, id, test.write)
			}
		}

		for name := range cases {
			t.Errorf("a method sends %s, which is not in the table of operations", name)
		}

		ids := slices.DeleteFunc(b.ids(), func(id string) bool { return id == "" })
		slices.Sort(ids)
		if len(slices.Compact(slices.Clone(ids))) != len(ids) {
			t.Errorf("two requests have the same id: %v", ids)
		}
	})
}

// The client reads an answer that has fields of a later release, and returns the raw answer on request.
func TestAnswersAreDecoded(t *testing.T) {
	const item = `{"id":"sci_1","name":"hi","revision":2,"run_date_time":"2026-11-24T12:00:00.250Z","status":"Queued",` +
		`"function":{"id":"fun_1","name":"hello"},"data":{"a":1,"a":2},"retry":null,"of_a_later_version":[1]}`
	inBubble(t, func(int, *nats.Msg) *nats.Msg { return success(`{"records":[` + item + `],"next":"c1"}`) }, func(t *testing.T, b *belfry) {
		c := b.client()
		defer c.Close()
		page, err := c.Items().List(t.Context(), api.ItemList{})
		if err != nil {
			t.Fatal(err)
		}
		if len(page.Records) != 1 || page.Next != "c1" {
			t.Fatalf("the page is %+v, want one record and the cursor c1", page)
		}
		got := page.Records[0]
		if got.Name != "hi" || got.RunDateTime.String() != "2026-11-24T12:00:00.250Z" || got.Function.Name != "hello" {
			t.Errorf("the item is %+v, want %s", got, item)
		}
		raw, err := c.Ask(t.Context(), "item", "list", api.List{})
		if want := `{"records":[` + item + `],"next":"c1"}`; err != nil || string(raw) != want {
			t.Errorf("Ask returns %s, %v, want %s", raw, err, want)
		}
	})
}

func TestAnInvalidAnswerIsAnError(t *testing.T) {
	inBubble(t, func(int, *nats.Msg) *nats.Msg { return success(`[]`) }, func(t *testing.T, b *belfry) {
		c := b.client()
		defer c.Close()
		if _, err := c.Items().Get(t.Context(), "sci_1"); err == nil {
			t.Error("an array was decoded as an item, want an error")
		}
	})
}

func TestACountAddsUpItsParts(t *testing.T) {
	inBubble(t, func(_ int, m *nats.Msg) *nats.Msg {
		if strings.Contains(string(m.Data), `"cursor":"c1"`) {
			return success(`{"count":2,"searched":5}`)
		}
		return success(`{"count":1,"searched":20,"next":"c1"}`)
	}, func(t *testing.T, b *belfry) {
		c := b.client()
		defer c.Close()
		want, where := api.Counted{Count: 3, Searched: 25}, &api.Where{"id": "5"}
		if got, err := c.Items().Count(t.Context(), api.ItemList{Where: where}); err != nil || got != want {
			t.Errorf("the count of items is %+v, %v, want %+v", got, err, want)
		}
		if got, err := c.CountRuns(t.Context(), api.RunList{Where: where}); err != nil || got != want {
			t.Errorf("the count of runs is %+v, %v, want %+v", got, err, want)
		}
	})
}
