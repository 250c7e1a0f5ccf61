package project

import (
	"path"
	"strings"
)

// DependsOn says whether a change of a file may change the project's records. The path is below the project's directory, and
// the file need not exist.
func (p *Project) DependsOn(file string) bool {
	if path.Ext(file) == ".py" || file == manifest || file == defaultLockFile {
		return true
	}

	if path.Ext(file) == ".lock" {
		for _, f := range p.Functions() {
			if file == f.LockFile || file == f.File+uvLockEnding {
				return true
			}
		}
	}

	for key := range p.included {
		base, name, _ := strings.Cut(key, "\x00")
		if strings.HasPrefix(file+"/", path.Join(base, name)+"/") {
			return !p.settings.excludes(file)
		}
	}
	return false
}

// IgnorePools puts the functions with stored code into the default pool, so that one executor runs them all.
func (p *Project) IgnorePools() {
	for _, e := range p.entries {
		if e.function != nil {
			e.function.Pool = ""
			delete(e.fields, "pool")
		}
	}
}
