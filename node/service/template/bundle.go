package template

import (
	"embed"
	"maps"
	"slices"
	"strings"
)

//go:embed *.py shared/*.py
var sources embed.FS

// module is a Python file. Each import has one line, and two blank lines follow the last one.
type module struct {
	docstring string
	imports   []string
	body      string
}

func readModule(file string) module {
	source, err := sources.ReadFile(file)
	if err != nil {
		panic(err) // the files and their names are part of the program
	}

	text := strings.ReplaceAll(string(source), "\r\n", "\n") // as git may check it out
	head, body, _ := strings.Cut(text, "\n\n\n")
	parts := strings.SplitAfterN(head, `"""`+"\n", 2)
	imports := strings.FieldsFunc(parts[1], func(r rune) bool { return r == '\n' })
	return module{docstring: parts[0], imports: imports, body: body}
}

// bundle returns a file with the code of the shared modules in place of their imports.
func bundle(file string) string {
	function := readModule(file)
	bodies := []string{function.body}
	included := map[string]bool{}
	var imports []string

	for pending := function.imports; len(pending) > 0; pending = pending[1:] {
		path, isShared := strings.CutPrefix(strings.Fields(pending[0])[1], ".")
		name := strings.TrimPrefix(path, "shared.")

		switch {
		case !isShared:
			imports = append(imports, pending[0])
		case !included[name]:
			included[name] = true
			shared := readModule("shared/" + name + ".py")
			pending = append(pending, shared.imports...)
			bodies = append(bodies, shared.body)
		}
	}

	return function.docstring + "\n" + formatImports(imports) + "\n\n" + strings.Join(bodies, "\n\n")
}

// formatImports writes the imports of the standard library, and then those of valstorm.
func formatImports(lines []string) string {
	var standard, valstorm []string
	for _, line := range lines {
		if strings.Contains(line, "valstorm") {
			valstorm = append(valstorm, line)
		} else {
			standard = append(standard, line)
		}
	}
	return mergeImports(standard) + "\n" + mergeImports(valstorm)
}

// mergeImports writes one line for each module, in the order of isort.
func mergeImports(lines []string) string {
	var plain []string
	namesFrom := map[string][]string{}
	for _, line := range lines {
		from, names, isFrom := strings.Cut(line, " import ")
		if isFrom {
			namesFrom[from] = append(namesFrom[from], strings.Split(names, ", ")...)
		} else {
			plain = append(plain, line)
		}
	}

	merged := sortedSet(plain)
	for _, from := range slices.Sorted(maps.Keys(namesFrom)) {
		merged = append(merged, from+" import "+strings.Join(sortedSet(namesFrom[from]), ", "))
	}
	return strings.Join(merged, "\n") + "\n"
}

func sortedSet(all []string) []string { return slices.Compact(slices.Sorted(slices.Values(all))) }
