package compat_test

import (
	"go/types"
	"maps"
	"os"
	"reflect"
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"
)

// packages are those that other modules can import, by their path below the module.
type packages map[string]*types.Package

const module = "github.com/belfryhq/belfry/"

// only returns the packages with these paths.
func (all packages) only(paths ...string) packages {
	some := maps.Clone(all)
	maps.DeleteFunc(some, func(path string, _ *types.Package) bool { return !slices.Contains(paths, path) })
	return some
}

// breaks lists the changes since old that break Go programs.
func (all packages) breaks(old packages) (found []string) {
	stdout := os.Stdout
	defer func() { os.Stdout = stdout }()
	os.Stdout = nil // apidiff prints notes for its own developers

	for _, path := range slices.Sorted(maps.Keys(old)) {
		if all[path] == nil {
			found = append(found, "Go "+path+": removed")
			continue
		}
		for _, change := range apidiff.Changes(old[path], all[path]).Changes {
			if !change.Compatible {
				found = append(found, "Go "+path+"."+strings.ReplaceAll(change.Message, module, ""))
			}
		}
	}
	return found
}

// missingFields lists the JSON fields that the types of old had, and no longer have.
func (all packages) missingFields(old packages) (gone []string) {
	for _, path := range slices.Sorted(maps.Keys(old)) {
		now := wireFields(path, all[path])
		for _, field := range wireFields(path, old[path]) {
			if !slices.Contains(now, field) {
				gone = append(gone, field)
			}
		}
	}
	return gone
}

// wireFields lists the fields that the types of a package have in JSON: field node/api.Item.retry.max_attempts.
func wireFields(path string, p *types.Package) (fields []string) {
	for _, name := range p.Scope().Names() {
		if o, ok := p.Scope().Lookup(name).(*types.TypeName); ok && o.Exported() && !o.IsAlias() {
			fields = appendFields(fields, "field "+path+"."+name, o.Type(), nil)
		}
	}
	return fields
}

// appendFields adds the fields of a type that is, or holds, a struct. within has the structs around it.
func appendFields(fields []string, path string, t types.Type, within []types.Type) []string {
	switch u := t.Underlying().(type) {
	case *types.Pointer:
		return appendFields(fields, path, u.Elem(), within)
	case *types.Slice:
		return appendFields(fields, path, u.Elem(), within)
	case *types.Map:
		return appendFields(fields, path, u.Elem(), within)
	case *types.Struct:
		if slices.Contains(within, t) {
			return fields
		}
		within = append(slices.Clone(within), t)
		for n := range u.NumFields() {
			field := u.Field(n)
			name, _, _ := strings.Cut(reflect.StructTag(u.Tag(n)).Get("json"), ",")
			switch {
			case name == "" && field.Embedded():
				fields = appendFields(fields, path, field.Type(), within)
			case name != "" && name != "-":
				fields = append(fields, path+"."+name)
				fields = appendFields(fields, path+"."+name, field.Type(), within)
			}
		}
	}
	return fields
}
