package compat_test

import (
	"go/types"
	"regexp"
	"slices"
	"strings"
)

// firstName finds T in "T.Field: removed" and in "(*T).Method: removed".
var firstName = regexp.MustCompile(`\w+`)

// breaksOfUsed is breaks for one package of old, of which only a part is public: the types that the packages of users expose,
// and the constants of those types.
func (all packages) breaksOfUsed(old packages, path string, users packages) []string {
	used := typeSet{}
	for _, p := range users {
		for _, name := range p.Scope().Names() {
			used.addExported(p.Scope().Lookup(name))
		}
	}

	return slices.DeleteFunc(all.breaks(old.only(path)), func(line string) bool {
		name := firstName.FindString(strings.TrimPrefix(line, "Go "+path))
		o := old[path].Scope().Lookup(name)
		return o != nil && !used[types.Unalias(o.Type())]
	})
}

// typeSet has the named types of this module that a program can reach through exported names.
type typeSet map[types.Type]bool

func (s typeSet) addExported(o types.Object) {
	if o.Exported() {
		s.add(o.Type())
	}
}

func (s typeSet) add(t types.Type) {
	switch t := types.Unalias(t).(type) {
	case *types.Named:
		s.addNamed(t)
	case *types.Struct:
		for field := range t.Fields() {
			if field.Exported() || field.Embedded() {
				s.add(field.Type())
			}
		}
	case *types.Interface:
		for method := range t.Methods() {
			s.addExported(method)
		}
	case *types.Signature:
		for v := range t.Params().Variables() {
			s.add(v.Type())
		}
		for v := range t.Results().Variables() {
			s.add(v.Type())
		}
	case *types.Map:
		s.add(t.Key())
		s.add(t.Elem())
	case interface{ Elem() types.Type }:
		s.add(t.Elem())
	}
}

func (s typeSet) addNamed(t *types.Named) {
	for argument := range t.TypeArgs().Types() {
		s.add(argument)
	}

	t = t.Origin()
	if p := t.Obj().Pkg(); s[t] || p == nil || !strings.HasPrefix(p.Path(), module) {
		return
	}

	s[t] = true
	s.add(t.Underlying())
	for method := range t.Methods() {
		s.addExported(method)
	}
}
