package arch

const exportReasonsFile = "testing/arch/export_reasons_test.go"

// exportReasons says why each name that is new since the last release can be neither unexported nor below internal/.
// A key looks like "exec.New" or "exec.Config.Slots". Each release begins with an empty list.
func exportReasons() map[string]string {
	return map[string]string{
		"exec/wire.FileResult.SizeMax":              "the leader sends it to executors as JSON",
		"exec/wire.Heartbeat.ReloadFailed":          "executors send it to the nodes as JSON",
		"exec/wire.MaskedFields":                    "executors and expressions give the same warning",
		"exec/wire.MaskedFields.Add":                "executors and expressions give the same warning",
		"exec/wire.MaskedFields.Warning":            "executors and expressions give the same warning",
		"exec/wire.Changes":                         "the leader sends it to executors as JSON",
		"exec/wire.Changes.Deploy":                  "the leader sends it to executors as JSON",
		"exec/wire.Changes.Steps":                   "the leader sends it to executors as JSON",
		"exec/wire.Own.Changes":                     "the leader sends it to executors as JSON",
		"exec/wire.RunSpec.Changes":                 "the leader sends it to executors as JSON",
		"projection.State.NamesOfRenamed":           "the scheduler tells replays of renames",
		"exec/wire.Own.WorkID":                      "the leader sends it to executors as JSON",
		"exec/wire.RunSpec.WorkID":                  "the leader sends it to executors as JSON",
		"node/command.AutomationRun.WorkID":         "the scheduler gives it to the expressions of an automation",
		"projection.Calls.Ranks":                    "it is a stored field, from which node/command derives work ids",
		"projection.Function.TaskUsedSteps":         "it is a stored field",
		"node/query.Reader.ReplayingRuns":           "the service names them in the note of a changed task",
		"projection.LiveJob.WorkID":                 "it is a stored field",
		"projection.State.SignalReceiver":           "rules and run.signal choose the same run",
		"projection.State.WorkID":                   "commands and the scheduler share one id for a piece of work",
		"exec/wire.RunSpec.Warning":                 "the leader sends it to executors as JSON",
		"node/command/expression.Scope.TakeWarning": "node/command stores the warning",
		"eventlog/check.Facts.Patterns":             "the verifier decodes user.token_scoped into it",
		"node/access.CheckFunction":                 "commands, reads and the service share one rule for the functions of a token",
		"node/access.CheckWork":                     "commands, reads and the scheduler share one rule for the work of a token",
		"node/command.By.Functions":                 "the service gives a token's functions to the decision",
		"node/command.CreateToken.Scope":            "the service responds with the checked functions of a new token",
		"node/query.Caller.Functions":               "the service gives a token's functions to reads",
		"projection.Token.Functions":                "the state stores it",
		"projection.Signal.FromRule":                "the state stores it",
		"eventlog/check.Facts.FromRule":             "the verifier decodes signals into it",

		"cli/project.Project.SetName":      "belfry apply --project calls it",
		"cli/project.Result.Warnings":      "belfry apply prints them",
		"node/scheduler.Live.OwnerHas":     "prunes and attention ignore the executors of other applications",
		"projection.State.FunctionChanges": "the scheduler caches the pools of applications",

		"eventlog/check.Facts.Handles":         "the verifier decodes the jobs of failure handlers into it",
		"eventlog/check.Facts.OnFailure":       "the verifier decodes functions into it",
		"exec/wire.Heartbeat.FailureSettings":  "executors send it as JSON",
		"exec/wire.Outcome.Redeliver":          "executors send it as JSON",
		"node/command.Reported.Redeliver":      "the scheduler passes it on from an outcome",
		"projection.State.Restored":            "failure handlers doubt the work that was due at a restore",
		"node/command.MayRedeliver":            "the scheduler tells workers, which tell Sentry whether a retry follows",
		"exec/wire.RunSpec.MayRedeliver":       "the leader sends it to executors as JSON",
		"exec/wire.RunSpec.Failure":            "the leader sends it to executors as JSON",
		"exec/wire.RunSpec.NoRetryOn":          "the leader sends it to executors as JSON",
		"exec/wire.RunSpec.RetryOn":            "the leader sends it to executors as JSON",
		"node/command.HandlerJob":              "run.get in node/query links a failed run to its handler",
		"projection.Due.HandlesFailure":        "the scheduler keeps such a job from older executors",
		"projection.LiveJob.Handles":           "it is a stored field",
		"projection.State.WithFailureHandlers": "rights and prunes in node/command depend on it",
	}
}
