// Package lock checks the dependencies of functions, and the locks that pin them.
//
// A lock is a requirements text with exact versions and hashes:
//
//	# Locked by Belfry for Python 3.11 and later, from:
//	#   greet>=1
//	greet==1.2 ; sys_platform == 'linux' \
//	    --hash=sha256:…
//
// The comment is optional. uv only ever gets text that this package has parsed and written anew.
package lock

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

const (
	headingFormat = "# Locked by Belfry for Python %s and later, from:"
	sourcePrefix  = "#   "
)

var (
	headingForm = regexp.MustCompile("^" + fmt.Sprintf(headingFormat, `(3\.[0-9]+)`) + "$")
	exactForm   = regexp.MustCompile(`^== *([0-9][A-Za-z0-9._+!-]*)$`)
	hashForm    = regexp.MustCompile(`^sha(256|384|512):[0-9a-f]{64,128}$`)
)

// Lock names the versions of packages.
type Lock struct {
	// Python is the lowest version for which the lock is complete, and From are the dependencies that it was resolved from.
	// Both are empty in a lock of another tool.
	Python string
	From   []string
	pins   []pin
}

type pin struct {
	name, version, marker string
	hashes                []string
}

// Parse reads a lock. It accepts only comments, names, exact versions, markers and hashes.
func Parse(text string) (l Lock, _ error) {
	var entry strings.Builder
	n, first, inHeading := 0, 0, false
	for line := range strings.Lines(strings.TrimPrefix(text, "\ufeff") + "\n\n") { // the empty line ends a last entry with a backslash
		n++
		line = strings.TrimRight(line, " \t\r\n")
		if part := headingForm.FindStringSubmatch(line); part != nil && n == 1 {
			l.Python, inHeading = part[1], true
			continue
		}
		source, isSource := strings.CutPrefix(line, sourcePrefix)
		if inHeading = inHeading && isSource; inHeading {
			l.From = append(l.From, source)
			continue
		}
		if entry.Len() == 0 {
			first = n
		}
		line, _, _ = strings.Cut(line, "#")
		line, continued := strings.CutSuffix(line, `\`)
		if entry.WriteString(line + " "); continued {
			continue
		}
		if whole := strings.Join(strings.Fields(entry.String()), " "); whole != "" {
			p, err := parsePin(whole)
			if err != nil {
				return Lock{}, fmt.Errorf("line %d of the lock %w: repair it, or make a new lock with belfry lock --upgrade", first, err)
			}
			l.pins = append(l.pins, p)
		}
		entry.Reset()
	}
	return l, nil
}

func parsePin(entry string) (pin, error) {
	parts := strings.Split(entry, " --hash=")
	r, ok := parseRequirement(parts[0])
	exact := exactForm.FindStringSubmatch(r.specifiers)
	switch {
	case !ok || exact == nil:
		return pin{}, fmt.Errorf("has %s, which is not a name with an exact version", shown(parts[0]))
	case len(parts) == 1:
		return pin{}, errors.New("has no hash")
	case slices.ContainsFunc(parts[1:], func(hash string) bool { return !hashForm.MatchString(hash) }):
		return pin{}, errors.New("has more than hashes after its version")
	}
	return pin{r.name, exact[1], r.marker, parts[1:]}, nil
}

// Pins is the lock without its comment.
func (l Lock) Pins() string { return l.write(true) }

// Versions is the lock without its comment and its hashes.
func (l Lock) Versions() string { return l.write(false) }

func (l Lock) write(hashes bool) string {
	var b strings.Builder
	for _, p := range l.pins {
		b.WriteString(p.name + "==" + p.version)
		if p.marker != "" {
			b.WriteString(" ; " + p.marker)
		}
		if hashes {
			b.WriteString(" \\\n    --hash=" + strings.Join(p.hashes, " \\\n    --hash="))
		}
		b.WriteString("\n")
	}
	return b.String()
}

// String is the lock with its comment.
func (l Lock) String() string {
	lines := append([]string{fmt.Sprintf(headingFormat, l.Python)}, canonical(l.From)...)
	return strings.Join(lines, "\n"+sourcePrefix) + "\n" + l.Pins()
}

// Serves says whether the lock is complete for a version of Python.
func (l Lock) Serves(python string) bool { return l.Python == "" || Allows(">="+l.Python, python) }

// Fits returns an error if the lock was not made for these dependencies. Any lock fits code without dependencies.
func (l Lock) Fits(dependencies []string) error {
	const advice = "run belfry lock, or leave the lock out"
	versions := map[string][]string{}
	for _, p := range l.pins {
		versions[p.name] = append(versions[p.name], p.version)
	}
	for _, text := range dependencies {
		r, ok := parseRequirement(text)
		// A marker may rule the dependency out on all machines.
		if ok && r.marker == "" && !slices.ContainsFunc(versions[r.name], func(v string) bool { return Allows(r.specifiers, v) }) {
			return fmt.Errorf("the lock lacks %s, which the code needs: %s", shown(text), advice)
		}
	}
	if l.Python != "" && len(dependencies) > 0 && !Same(l.From, dependencies) {
		return errors.New("the lock was made for other dependencies than those of the code: " + advice)
	}
	return nil
}
