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

// tomlStartMax is within how many bytes a uv.lock or a pylock.toml names the version of its format.
const tomlStartMax = 500

var (
	tomlForm  = regexp.MustCompile(`(?m)^(lock-)?version = `)
	exactForm = regexp.MustCompile(`^== *([0-9][A-Za-z0-9._+!-]*)$`)
	hashForm  = regexp.MustCompile(`^sha(256|384|512):[0-9a-f]{64,128}$`)
)

// Lock names the versions of packages.
type Lock struct {
	// Python is the lowest version for which the lock is complete, and From are the dependencies that it was resolved from.
	// Both are empty in a lock of another tool.
	Python string
	From   []string
	// Options are the values of tool.uv that it was resolved with, such as "resolution=lowest".
	Options []string
	// Platform, such as "linux/amd64", is set if the lock is complete only there.
	Platform string
	// Warnings of the resolution have one line each.
	Warnings []string
	Packages []Pin

	onlyPython []string // see Require
}

// Pin is a version of a package. Its name is normalized as in PEP 503.
type Pin struct {
	Name, Version, Marker string
	Hashes                []string
}

// SameVersion says whether two pins have the same name and version.
func (p Pin) SameVersion(other Pin) bool { return p.Name == other.Name && p.Version == other.Version }

// Parse reads a lock. It accepts only comments, names, exact versions, markers and hashes.
func Parse(text string) (Lock, error) {
	if tomlForm.MatchString(text[:min(len(text), tomlStartMax)]) {
		return Lock{}, errors.New("the lock is TOML, and Belfry reads the format of requirements.txt: convert it with uv export --script FILE.py")
	}
	return parse(text, false)
}

// ParseDraft is Parse for a lock whose hashes may be missing. It drops weak ones, such as MD5.
func ParseDraft(text string) (Lock, error) { return parse(text, true) }

func parse(text string, isDraft bool) (l Lock, _ error) {
	var entry strings.Builder
	n, first, inHeading := 0, 0, false
	for line := range strings.Lines(strings.TrimPrefix(text, "\ufeff") + "\n\n") { // the empty line ends a last entry with a backslash
		n++
		line = strings.TrimRight(line, " \t\r\n")
		if part := headingForm.FindStringSubmatch(line); part != nil && n == 1 {
			l.Python, inHeading = part[1], true
			continue
		}
		inHeading = inHeading && l.readHeading(line)
		if inHeading {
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
			p, err := parsePin(whole, isDraft)
			if err != nil {
				return Lock{}, fmt.Errorf("line %d of the lock %w: repair it, or make a new lock with belfry lock --upgrade", first, err)
			}
			l.Packages = append(l.Packages, p)
		}
		entry.Reset()
	}
	return l, nil
}

func parsePin(entry string, isDraft bool) (Pin, error) {
	parts := strings.Split(entry, " --hash=")
	r, ok := parseRequirement(parts[0])
	exact := exactForm.FindStringSubmatch(r.specifiers)
	switch {
	case !ok || exact == nil:
		return Pin{}, fmt.Errorf("has %s, which is not a name with an exact version", shown(parts[0]))
	case isDraft:
		return Pin{r.name, exact[1], r.marker, slices.DeleteFunc(parts[1:], isNoStrongHash)}, nil
	case len(parts) == 1:
		return Pin{}, errors.New("has no hash")
	case slices.ContainsFunc(parts[1:], isNoStrongHash):
		return Pin{}, errors.New("has more than hashes after its version")
	}
	return Pin{r.name, exact[1], r.marker, parts[1:]}, nil
}

func isNoStrongHash(text string) bool { return !hashForm.MatchString(text) }

// Pins is the lock without its comment.
func (l Lock) Pins() string { return l.write(true) }

// Versions is the lock without its comment and its hashes.
func (l Lock) Versions() string { return l.write(false) }

func (l Lock) write(hashes bool) string {
	var b strings.Builder
	for _, p := range l.Packages {
		b.WriteString(p.Name + "==" + p.Version)
		if p.Marker != "" {
			b.WriteString(" ; " + p.Marker)
		}
		if hashes {
			b.WriteString(" \\\n    --hash=" + strings.Join(p.Hashes, " \\\n    --hash="))
		}
		b.WriteString("\n")
	}
	return b.String()
}

// String is the lock with its comment.
func (l Lock) String() string { return l.heading() + l.Pins() }

// Fits returns an error if the lock was not made for these dependencies. Any lock fits code without dependencies.
func (l Lock) Fits(dependencies []string) error {
	const advice = "run belfry lock, or leave the lock out"
	versions := map[string][]string{}
	for _, p := range l.Packages {
		versions[p.Name] = append(versions[p.Name], p.Version)
	}
	for _, text := range dependencies {
		r, ok := parseRequirement(text)
		// A marker may rule the dependency out on all machines.
		if ok && r.marker == "" && !l.replaces(r.name) && !slices.ContainsFunc(versions[r.name], func(v string) bool { return Allows(r.specifiers, v) }) {
			return fmt.Errorf("the lock is missing %s, which the code needs: %s", shown(text), advice)
		}
	}
	if l.Python != "" && len(dependencies) > 0 && !Same(l.From, dependencies) {
		return errors.New("the lock was made for other dependencies than those of the code: " + advice)
	}
	return nil
}
