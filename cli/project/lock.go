package project

import (
	"slices"
	"strings"

	"github.com/belfryhq/belfry/exec/packages/lock"
	"github.com/belfryhq/belfry/exec/packages/script"
	"github.com/belfryhq/belfry/node/api"
)

// defaultLockFile pins the default dependencies. One lock serves all functions, so they can share workers.
const defaultLockFile = "belfry.lock"

// Lockable lists what may have a lock file: the functions, and a stand-in whose Code names the dependencies of [defaults].
func (p *Project) Lockable() []Function {
	functions := p.Functions()
	if slices.ContainsFunc(functions, func(f Function) bool { return f.LockFile == defaultLockFile }) {
		return functions // belfry.py is a function, so the project has no default dependencies
	}
	return append(functions, p.settings.packages)
}

func (p *Project) readDefaultPackages(defaults *entry, table map[string]any) {
	dependencies := p.texts(defaults, table, "dependencies", `["django>=5"]`)
	if err := lock.CheckRequirements(dependencies); err != nil {
		p.faults = append(p.faults, defaults.fault("dependencies", api.Invalid, "%v", err))
	}

	requires := p.text(defaults, table, "requires-python")
	if err := lock.CheckPython(requires); err != nil {
		p.faults = append(p.faults, defaults.fault("requires-python", api.Invalid, "%v", err))
	} else if requires != "" && len(dependencies) == 0 {
		p.faults = append(p.faults, defaults.fault("requires-python", api.Invalid, "it applies only to default dependencies: move it into the blocks of the functions"))
	}

	block := []string{
		script.Opening,
		"# dependencies = " + inline(api.JSON(dependencies)),
		"# requires-python = " + inline(api.JSON(requires)),
		"# [" + blockTable + "]",
		script.Closing,
	}
	p.settings.packages = Function{
		Name: "[defaults]", Pool: textOf(p.settings.fields["pool"]), File: manifest, LockFile: defaultLockFile,
		Code: strings.Join(block, "\n"), Lock: p.readLockFile(defaultLockFile),
	}
}

// readLockFile returns "" if there is no such file.
func (p *Project) readLockFile(file string) string {
	if !p.tree.has(file) {
		return ""
	}

	text, err := p.tree.read(file)
	if err != nil {
		p.faults.add(file, err)
	}
	return text
}

// readLock gives a function its own lock, or else that of the default dependencies.
func (p *Project) readLock(e *entry) {
	f := e.function
	f.Lock = p.readLockFile(f.LockFile)
	if f.LockFile == defaultLockFile && p.settings.packages.hasPackages() {
		p.faults = append(p.faults, e.fault("code", api.Invalid, "%s is the lock of [defaults]: give this file another name", defaultLockFile))
	}

	if f.Lock == "" && p.settings.givesPackagesTo(f.Code) {
		var faults Faults
		f.Lock, faults = p.settings.defaultLock()
		p.unlocked = append(p.unlocked, faults...)
		e.inherited = append(e.inherited, "lock")
	}
	if f.Lock != "" {
		e.fields["lock"] = api.JSON(f.Lock)
	}

	p.readUVLock(f)
}

// givesPackagesTo says that there are default dependencies, and that the code has no list of its own, not even an empty one.
func (s *settings) givesPackagesTo(code string) bool {
	if !s.packages.hasPackages() {
		return false
	}

	doc, _ := blockOf("", code) // Belfry says what is wrong with it
	return doc == nil || doc.values["dependencies"] == nil
}

// defaultLock returns the lock as functions get it, or the reason why it cannot serve.
func (s *settings) defaultLock() (string, Faults) {
	block, _ := script.Parse(s.packages.Code) // readDefaultPackages has written it
	locked, err := lock.Parse(s.packages.Lock)
	if err != nil {
		return "", Faults{faultf(defaultLockFile, 0, api.Invalid, "%v", err)}
	}
	if s.packages.Lock == "" || locked.Fits(block.Dependencies) != nil {
		return "", Faults{s.fault(join(defaultsTable, "dependencies"), api.Invalid, "%s is missing, or was made for other dependencies: run belfry lock", defaultLockFile)}
	}

	if locked.Python == "" { // another tool has made it
		return locked.Pins(), nil
	}
	locked.Require(block.RequiresPython) // it may have changed since belfry lock
	locked.From = nil                    // the code does not name them, so the lock would count as stale
	return locked.String(), nil
}

// isLock says whether a file is the lock of a function beside it.
func (t *tree) isLock(file string) bool {
	stem, found := strings.CutSuffix(file, ".lock")
	if !found {
		return false
	}

	code, _ := t.read(stem + ".py") // most have no such file
	block, _ := script.Parse(code)
	return block.Belfry
}

// hasPackages says whether Belfry resolves dependencies of the code by itself.
func (f *Function) hasPackages() bool {
	block, _ := script.Parse(f.Code) // it was read before
	return block.Belfry && len(block.Dependencies) > 0
}

// StaleLock says that Belfry has made the lock for dependencies which the code no longer names. One of another tool may be meant.
func (f *Function) StaleLock() bool {
	block, _ := script.Parse(f.Code) // it was read before
	made, _ := lock.Parse(f.Lock)    // Belfry says what is wrong with it
	return block.Belfry && len(block.Dependencies) == 0 && len(made.From) > 0
}
