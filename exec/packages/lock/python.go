package lock

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

var (
	specifiersForm = regexp.MustCompile(`^ *(?:` + listGrammar + `)?[ ,]*$`)
	prereleasePart = regexp.MustCompile(`\.?(a|b|rc|dev|post)[0-9]+|[v+]`)
)

// CheckPython accepts a value of requires-python.
func CheckPython(requires string) error {
	if specifiersForm.MatchString(requires) {
		return nil
	}
	return fmt.Errorf(`requires-python cannot be %s: write it like ">=3.11"`, shown(requires))
}

// Release returns a version of Python without a part such as "rc1".
func Release(python string) string { return prereleasePart.ReplaceAllString(python, "") }

// AllowsPython is Allows for versions of Python. A prerelease counts as its release.
func AllowsPython(requires, python string) bool { return Allows(Release(requires), Release(python)) }

// ComparePythons orders versions of Python.
func ComparePythons(a, b string) int { return compare(numbers(Release(a)), numbers(Release(b)), 3) }

// Serves says whether the lock is complete for a version of Python, and allows it.
func (l Lock) Serves(python string) bool {
	return l.Python == "" || AllowsPython(">="+l.Python+","+strings.Join(l.onlyPython, ","), python)
}

// Pythons names the versions that the lock serves, for a message.
func (l Lock) Pythons() string {
	if len(l.onlyPython) == 0 {
		return l.Python + " and later"
	}
	return ">=" + l.Python + ", " + strings.Join(l.onlyPython, ", ")
}

// Require limits the lock to the versions of Python that specifiers allow.
func (l *Lock) Require(specifiers string) {
	for _, part := range specifierForm.FindAllStringSubmatch(specifiers, -1) {
		specifier := part[1] + part[2]
		implied := part[1] == ">=" && AllowsPython(specifier, l.Python)
		if !implied && !slices.Contains(l.onlyPython, specifier) {
			l.onlyPython = append(l.onlyPython, specifier)
		}
	}
}
