package openapi

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/constant"
	"go/types"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"

	"golang.org/x/tools/go/packages"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// source has what reflection cannot see: comments and constants.
type source struct {
	comments map[string]string // by "api.Item" or "api.Item.Rule"
	values   map[string][]any  // the constants of each string type, by "api.Status"
	terms    map[string]string // what callers read in place of a Go name

	constants map[string]constantValue // the exported ones, by "api.ManyMax"
}

type constantValue struct {
	value          any // an int64, or a string, which a duration also is
	typeName, file string
}

// wirePackage is read only for its limits.
const wirePackage = "github.com/belfryhq/belfry/exec/wire"

func readSource() (*source, error) {
	config := &packages.Config{Mode: packages.NeedName | packages.NeedSyntax | packages.NeedTypes}
	loaded, err := packages.Load(config, reflect.TypeFor[eventlog.Ref]().PkgPath(), reflect.TypeFor[api.Item]().PkgPath(), wirePackage)
	if err != nil {
		return nil, err
	}
	// The names of api come last, and replace those of eventlog.
	slices.SortFunc(loaded, func(a, b *packages.Package) int { return cmp.Compare(a.ID, b.ID) })

	s := &source{comments: map[string]string{}, values: map[string][]any{}, terms: map[string]string{}, constants: map[string]constantValue{}}
	for _, pkg := range loaded {
		if len(pkg.Errors) > 0 {
			return nil, pkg.Errors[0]
		}

		s.readConstants(pkg)
		if pkg.PkgPath == wirePackage {
			continue
		}

		for _, file := range pkg.Syntax {
			s.readFile(pkg.Types, file)
		}
	}

	for _, op := range slices.Backward(api.Operations()) {
		s.terms[op.Request.Name()] = op.Name
	}
	return s, nil
}

func (s *source) readFile(pkg *types.Package, file *ast.File) {
	for _, declaration := range file.Decls {
		group, ok := declaration.(*ast.GenDecl)
		if !ok {
			continue
		}

		for _, spec := range group.Specs {
			switch spec := spec.(type) {
			case *ast.TypeSpec:
				name := pkg.Name() + "." + spec.Name.Name
				s.comments[name] = cmp.Or(spec.Doc.Text(), group.Doc.Text())
				s.readFields(name, spec.Type)
			case *ast.ValueSpec:
				s.readConstant(pkg.Scope().Lookup(spec.Names[0].Name))
			}
		}
	}
}

func (s *source) readFields(owner string, definition ast.Expr) {
	record, ok := definition.(*ast.StructType)
	if !ok {
		return
	}

	above := "" // one comment may describe several fields
	for _, field := range record.Fields.List {
		if len(field.Names) == 0 || field.Tag == nil {
			continue
		}
		name := field.Names[0].Name
		s.terms[name] = jsonName(reflect.StructTag(strings.Trim(field.Tag.Value, "`")))

		above = cmp.Or(field.Doc.Text(), above)
		comment := field.Comment.Text()
		if comment == "" && slices.Contains(goName.FindAllString(above, -1), name) {
			comment = above
		}
		s.comments[owner+"."+name] = comment
	}
}

func (s *source) readConstant(object types.Object) {
	c, ok := object.(*types.Const)
	if !ok || !c.Exported() {
		return
	}

	value, typeName := valueOf(c)

	s.terms[c.Name()] = fmt.Sprint(value)
	if c.Val().Kind() == constant.String && !slices.Contains(s.values[typeName], value) {
		s.values[typeName] = append(s.values[typeName], value)
	}
}

func (s *source) readConstants(pkg *packages.Package) {
	for _, name := range pkg.Types.Scope().Names() {
		c, ok := pkg.Types.Scope().Lookup(name).(*types.Const)
		if !ok || !c.Exported() {
			continue
		}

		value, typeName := valueOf(c)
		file := filepath.ToSlash(pkg.Fset.Position(c.Pos()).Filename)
		s.constants[pkg.Name+"."+name] = constantValue{value, typeName, file}
	}
}

func valueOf(c *types.Const) (value any, typeName string) {
	value = constant.Val(c.Val())
	typeName = types.TypeString(c.Type(), (*types.Package).Name)

	if nanoseconds, ok := value.(int64); ok && strings.HasSuffix(typeName, ".Duration") {
		return durationText(time.Duration(nanoseconds)), typeName
	}
	return value, typeName
}

// durationText writes 7d in place of 168h.
func durationText(d time.Duration) string {
	const day = 24 * time.Hour
	if d > day && d%day == 0 {
		return fmt.Sprintf("%dd", d/day)
	}
	return eventlog.Duration(d).String()
}

var (
	goName = regexp.MustCompile(`\b(eventlog\.)?[A-Z]\w*`)
	// camelCase matches the names that cannot be English words.
	camelCase = regexp.MustCompile(`[a-z][A-Z]`)
)

// typeComment returns the comment of a type, which has this name in the schema.
func (s *source) typeComment(t reflect.Type, name string) string {
	_, predicate, found := strings.Cut(s.comments[sourceName(t)], " ")
	if !found {
		return ""
	}
	return name + " " + s.inAPITerms(t, predicate)
}

// fieldComment returns the comment of a field of t. "More says that …" becomes "true if …", since a table has the name beside it.
func (s *source) fieldComment(t reflect.Type, f field) string {
	comment := strings.TrimSuffix(s.inAPITerms(t, s.comments[sourceName(f.owner)+"."+f.Name]), ".")

	predicate, isAboutField := strings.CutPrefix(comment, code(f.name)+" ")
	if !isAboutField || strings.HasPrefix(predicate, "and ") {
		return comment
	}
	if condition, isFlag := strings.CutPrefix(predicate, "says that "); isFlag {
		return "true if " + condition
	}
	return strings.TrimPrefix(strings.TrimPrefix(predicate, "is "), "are ")
}

// inAPITerms rewrites a comment about t as one line. Fields get their JSON names, and constants their values.
func (s *source) inAPITerms(t reflect.Type, comment string) string {
	line := strings.Join(strings.Fields(comment), " ")
	line = strings.NewReplacer(" nil ", " absent ", "nil:", "absent:").Replace(line)

	return goName.ReplaceAllStringFunc(line, func(word string) string {
		word = strings.TrimPrefix(word, "eventlog.")
		for _, f := range fieldsOf(t) {
			if f.Name == word {
				return "`" + f.name + "`"
			}
		}

		if camelCase.MatchString(word) && s.terms[word] != "" {
			return "`" + s.terms[word] + "`"
		}
		return word
	})
}

// sourceName is the name of a type without its type arguments, such as "api.Page".
func sourceName(t reflect.Type) string {
	name, _, _ := strings.Cut(t.String(), "[")
	return name
}
