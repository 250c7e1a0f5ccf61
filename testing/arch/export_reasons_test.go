package arch

const exportReasonsFile = "testing/arch/export_reasons_test.go"

// exportReasons says why each name that is new since the last release can be neither unexported nor below internal/.
// A key looks like "exec.New" or "exec.Config.Slots". Each release begins with an empty list.
func exportReasons() map[string]string {
	return map[string]string{
		"exec/wire.FileResult.SizeMax":              "the leader sends it to executors as JSON",
		"exec/wire.MaskedFields":                    "executors and expressions give the same warning",
		"exec/wire.MaskedFields.Add":                "executors and expressions give the same warning",
		"exec/wire.MaskedFields.Warning":            "executors and expressions give the same warning",
		"exec/wire.RunSpec.Warning":                 "the leader sends it to executors as JSON",
		"node/command/expression.Scope.TakeWarning": "node/command stores the warning",
	}
}
