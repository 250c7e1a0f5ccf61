package lock

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// RequirementsMax bounds the dependencies that a function names. Large applications name about a hundred.
const RequirementsMax = 1000

// The grammar is a part of PEP 508. No text in it can hold an option, a path, a URL or a variable: uv would run build code for those.
const (
	nameGrammar      = `[A-Za-z0-9](?:[A-Za-z0-9._-]*[A-Za-z0-9])?`
	extrasGrammar    = `(?:\[ *(?:` + nameGrammar + `(?: *, *` + nameGrammar + `)*)? *\])?`
	operatorGrammar  = `(?:===?|[~!<>]=|[<>])`
	versionGrammar   = `v?[0-9][A-Za-z0-9._+!*-]*`
	specifierGrammar = operatorGrammar + ` *` + versionGrammar
	listGrammar      = specifierGrammar + `(?: *, *` + specifierGrammar + `)*`
	textGrammar      = `(?:[A-Za-z0-9._*+-]| [A-Za-z0-9])*`
	markerGrammar    = `(?:[a-z_ ()<>=!~]|'` + textGrammar + `'|"` + textGrammar + `")+`
)

var (
	requirementForm = regexp.MustCompile(`^(` + nameGrammar + `) *` + extrasGrammar + ` *(` + listGrammar + `|\( *` + listGrammar + ` *\))? *(?:; *(` + markerGrammar + `))?$`)
	specifierForm   = regexp.MustCompile(`(` + operatorGrammar + `) *(` + versionGrammar + `)`)
	archiveName     = regexp.MustCompile(`(?i)\.(whl|zip|tar|t[gblx]z|gz|bz2|xz|zst|lz|lzma)$`) // uv takes such a name for a path
	separators      = regexp.MustCompile(`[-_.]+`)
)

// requirement is a dependency. Its name is normalized as in PEP 503.
type requirement struct{ name, specifiers, marker string }

func parseRequirement(text string) (r requirement, ok bool) {
	part := requirementForm.FindStringSubmatch(strings.TrimSpace(text))
	if part == nil || archiveName.MatchString(part[1]) {
		return r, false
	}
	return requirement{separators.ReplaceAllString(strings.ToLower(part[1]), "-"), part[2], strings.TrimSpace(part[3])}, true
}

// CheckRequirements accepts only names with extras, versions and markers.
func CheckRequirements(all []string) error {
	if len(all) > RequirementsMax {
		return fmt.Errorf("the code names %d dependencies, more than %d: name only those that it imports", len(all), RequirementsMax)
	}
	for _, text := range all {
		if _, ok := parseRequirement(text); !ok {
			return fmt.Errorf(`the dependency %s is not a name with versions: write it like "requests>=2.32"; Belfry installs no URLs, paths or git repositories`, shown(text))
		}
	}
	return nil
}

// shown quotes a faulty line. It leaves out the rest of a URL, which may hold a password.
func shown(text string) string {
	if before, _, found := strings.Cut(text, "://"); found {
		text = before + "://…"
	}
	return fmt.Sprintf("%.80q", text)
}

// Same says whether two lists name the same dependencies, in any order.
func Same(a, b []string) bool { return slices.Equal(canonical(a), canonical(b)) }

func canonical(all []string) []string {
	out := make([]string, len(all))
	for n, text := range all {
		text, marker, found := strings.Cut(text, ";")
		if out[n] = strings.ToLower(strings.Join(strings.Fields(text), "")); found {
			out[n] += "; " + strings.TrimSpace(marker)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// Allows says whether a version meets specifiers such as ">=2, <3". It compares only versions that are plain numbers, and allows the others.
func Allows(specifiers, version string) bool {
	has := numbers(version)
	for _, part := range specifierForm.FindAllStringSubmatch(specifiers, -1) {
		bound, wildcard := strings.CutSuffix(part[2], ".*")
		want := numbers(bound)
		if has == nil || want == nil {
			continue
		}
		width := max(len(has), len(want))
		if wildcard {
			width = len(want)
		}
		order := compare(has, want, width)
		met := map[string]bool{
			"==": order == 0, "===": order == 0, "!=": order != 0, ">=": order >= 0, "<=": order <= 0, ">": order > 0, "<": order < 0,
			"~=": order >= 0 && compare(has, want, len(want)-1) == 0,
		}
		if !met[part[1]] {
			return false
		}
	}
	return true
}

// numbers splits a version such as 2.32.1. It is nil for other versions.
func numbers(version string) (all []int) {
	for part := range strings.SplitSeq(version, ".") {
		n, err := strconv.Atoi(part)
		if err != nil {
			return nil
		}
		all = append(all, n)
	}
	return all
}

// compare compares the first numbers of two versions. Missing ones count as 0.
func compare(a, b []int, width int) int {
	zeros := make([]int, width)
	return slices.Compare(slices.Concat(a, zeros)[:width], slices.Concat(b, zeros)[:width])
}

// LowestPython is the first Python, such as "3.11", that a lock must serve. That is the first one that requires-python allows.
// Without requires-python it is the lowest of those present, so that packages need not support older ones.
func LowestPython(requires string, present []string) string {
	const first, last = 9, 99 // minor versions
	for minor := first; minor < last; minor++ {
		python := "3." + strconv.Itoa(minor)
		isPresent := slices.ContainsFunc(present, func(version string) bool { return strings.HasPrefix(version, python+".") })
		if isPresent || requires != "" && (AllowsPython(requires, python) || AllowsPython(requires, python+".99")) {
			return python
		}
	}
	return "3." + strconv.Itoa(first)
}
