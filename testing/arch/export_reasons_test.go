package arch

const exportReasonsFile = "testing/arch/export_reasons_test.go"

// exportReasons says why each name that is new since the last release can be neither unexported nor below internal/.
// A key looks like "exec.New" or "exec.Config.Slots". Each release begins with an empty list.
func exportReasons() map[string]string {
	return map[string]string{
		"eventlog/check.Facts.Masks":             "the log verifier decodes it from JSON",
		"exec/wire.Heartbeat.Unmasks":            "executors send it to the leader as JSON",
		"exec/wire.Outcome.Unmasked":             "executors send it to the leader as JSON",
		"exec/wire.Step.Unmasked":                "executors send it to the leader as JSON",
		"exec/wire.Unmasked":                     "executors send it to the leader as JSON",
		"exec/wire.Unmasked.Result":              "executors send it to the leader as JSON",
		"exec/wire.Unmasked.Secrets":             "executors send it to the leader as JSON",
		"exec/wire.Unmasked.String":              "keeps secrets out of logs",
		"exec/wire.RunSpec.EncryptsResults":      "the leader sends it to executors as JSON",
		"exec/wire.Step.Secrets":                 "the leader sends it to executors as JSON",
		"node/command.Reported.Masks":            "the scheduler encrypts outside of Decide",
		"node/command/expression.Scope.Withhold": "node/command gives it the masks of results",
		"projection.Calls.Masks":                 "a field of rows, which node/command reads",
		"projection.Execution.Masks":             "a field of rows, which node/command reads",
		"projection.Progress.MaskBytes":          "a field of rows, which node/command reads",
		"exec.Callbacks.GraceOver":               "exec/python shortens kill_after when the executor stops",
		"exec/wire.RunSpec.KeepWorker":           "the leader sends it to executors as JSON",
		"exec/wire.RunSpec.KillAfterMS":          "the leader sends it to executors as JSON",
		"projection.Execution.KillAfter":         "the scheduler of a new leader reads it",
		"exec/process.Offer.DefaultGaps":         "cli prints it in exec check",
		"exec/python.Config.NewInstallation":     "node chooses the stricter sandbox for a new data directory",
		"exec/python.Config.Protected":           "node and exec/process name the files that functions must not reach",
		"exec/python.Offer.Gaps":                 "cli prints it in exec check",
		"exec/python.Runtime.SandboxGaps":        "exec and exec/process report the missing protections",
		"exec/wire.Heartbeat.SandboxGaps":        "executors send it to the leader as JSON",
		"exec/wire.Heartbeat.Patterns":           "executors send it to the leader as JSON",
		"exec/wire.Secret.Plain":                 "the leader sends it to executors as JSON",
		"node/command.DeleteVariable":            "node/service carries out variable.delete",
		"node/command.DeleteVariable.By":         "node/service fills it",
		"node/command.DeleteVariable.Request":    "node/service fills it",
		"node/command.DeleteVariable.Target":     "it implements Command",
		"node/command.SetVariable.By":            "node/service fills it",
		"node/command.SetVariable.Request":       "node/service fills it",
		"node/command.SetVariable.Target":        "it implements Command",
		"node/command.SetVariable":               "node/service carries out variable.set",
		"projection.State.EnvNames":              "node/scheduler and node/service expand patterns",
		"projection.State.Variable":              "commands and node/scheduler read variables",
		"projection.State.Variables":             "commands and node/service list variables",
		"projection.Variable":                    "the record of a variable",
		"node.Config.Protected":                  "cli names the files of its flags that contain secrets",
		"node/datadir.Identity.Sandboxed":        "node stores it in belfry.json",
		"node/scheduler.Status.SandboxGaps":      "the status of the cluster shows it",
	}
}
