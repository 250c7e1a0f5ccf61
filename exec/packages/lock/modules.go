package lock

import (
	"slices"
	"strings"
)

// OwnModules is part of all advice about a missing module. A package of the same name would be a stranger's code.
const OwnModules = "a module of your own belongs in `include`"

// Notes returns a line about the imported modules that a lock seems to lack, or nil. Only installed packages tell their modules, so
// it goes by names: pyyaml may have yaml.
func Notes(text string, modules []string) []string {
	l, _ := Parse(text) // Build reports a bad one
	lacking := slices.DeleteFunc(slices.Clone(modules), func(module string) bool {
		part := strings.ReplaceAll(strings.ToLower(strings.Trim(module, "_")), "_", "-")
		return slices.ContainsFunc(l.Packages, func(p Pin) bool { return strings.Contains(p.Name, part) })
	})
	if len(lacking) == 0 {
		return nil
	}
	return []string{"no package of the lock is named like " + strings.Join(lacking, ", ") + ": runs fail unless a package has that module; " + OwnModules + ", a package in `dependencies`"}
}
