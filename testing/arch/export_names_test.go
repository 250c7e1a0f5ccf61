package arch

import (
	"go/ast"
	"slices"
)

// declaration is the place where a name is declared.
type declaration struct {
	file    file
	name    *ast.Ident
	isField bool
}

// nameIndex has the declarations of importable files. The keys of its maps are types, such as "exec.Config".
type nameIndex struct {
	topLevel []declaration
	members  map[string][]declaration // fields and methods
	bases    map[string][]string      // the unexported types that a type embeds or is defined by
}

// exportedNames returns the names that other modules can use, such as "exec.New" and "exec.Config.Slots".
// It reads only syntax, so it does not follow a type into another package.
func exportedNames(source *tree) map[string]declaration {
	index := &nameIndex{members: map[string][]declaration{}, bases: map[string][]string{}}
	for _, f := range source.goFiles() {
		if f.isImportable() {
			index.addFile(f)
		}
	}

	exported := map[string]declaration{}
	for _, d := range index.topLevel {
		if !d.name.IsExported() {
			continue
		}

		name := d.file.qualify(d.name)
		exported[name] = d

		for _, member := range index.membersOf(name, nil) {
			if member.name.IsExported() {
				exported[name+"."+member.name.Name] = member
			}
		}
	}
	return exported
}

func (f file) qualify(name *ast.Ident) string { return f.pkg() + "." + name.Name }

// membersOf includes promoted fields and methods. within has the types that embed this one.
func (x *nameIndex) membersOf(owner string, within []string) []declaration {
	if slices.Contains(within, owner) {
		return nil
	}

	members := x.members[owner]
	for _, base := range x.bases[owner] {
		members = slices.Concat(members, x.membersOf(base, append(within, owner)))
	}
	return members
}

func (x *nameIndex) addFile(f file) {
	ast.Inspect(f.ast, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.File, *ast.GenDecl:
			return true
		case *ast.FuncDecl:
			x.addFunction(f, node)
		case *ast.TypeSpec:
			x.addType(f, node)
		case *ast.ValueSpec:
			for _, name := range node.Names {
				x.topLevel = append(x.topLevel, declaration{file: f, name: name})
			}
		}
		return false
	})
}

func (x *nameIndex) addFunction(f file, function *ast.FuncDecl) {
	if function.Recv == nil {
		x.topLevel = append(x.topLevel, declaration{file: f, name: function.Name})
		return
	}

	owner := f.qualify(nameOfType(function.Recv.List[0].Type))
	x.members[owner] = append(x.members[owner], declaration{file: f, name: function.Name})
}

func (x *nameIndex) addType(f file, spec *ast.TypeSpec) {
	owner := f.qualify(spec.Name)
	x.topLevel = append(x.topLevel, declaration{file: f, name: spec.Name})

	var fields []*ast.Field
	switch definition := spec.Type.(type) {
	case *ast.StructType:
		fields = definition.Fields.List
	case *ast.InterfaceType:
		fields = definition.Methods.List
	default:
		x.addBase(f, owner, nameOfType(definition))
	}

	_, isStruct := spec.Type.(*ast.StructType)
	for _, field := range fields {
		names := field.Names
		if len(names) == 0 {
			embedded := nameOfType(field.Type)
			names = []*ast.Ident{embedded}
			x.addBase(f, owner, embedded)
		}

		for _, name := range names {
			x.members[owner] = append(x.members[owner], declaration{file: f, name: name, isField: isStruct})
		}
	}
}

// addBase leaves out exported types, whose members count under their own name.
func (x *nameIndex) addBase(f file, owner string, base *ast.Ident) {
	if !base.IsExported() {
		x.bases[owner] = append(x.bases[owner], f.qualify(base))
	}
}

// nameOfType returns T for *p.T[V], and the blank identifier for a type without a name.
func nameOfType(expr ast.Expr) *ast.Ident {
	switch expr := expr.(type) {
	case *ast.Ident:
		return expr
	case *ast.SelectorExpr:
		return expr.Sel
	case *ast.StarExpr:
		return nameOfType(expr.X)
	case *ast.IndexExpr:
		return nameOfType(expr.X)
	case *ast.IndexListExpr:
		return nameOfType(expr.X)
	}
	return ast.NewIdent("_")
}
