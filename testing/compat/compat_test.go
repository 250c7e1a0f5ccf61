package compat_test

import (
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/belfryhq/belfry/testing/internal/releases"
)

var record = flag.String("record", "", "write what the present code offers to testdata, as the release with this `name`")

const moduleDir = "../.."

func TestTheRecordsAreThoseOfTheReleases(t *testing.T) {
	listings, err := filepath.Glob(filepath.Join("testdata", "*", linesFile))
	if err != nil {
		t.Fatal(err)
	}

	var recorded []string
	for _, listing := range listings {
		recorded = append(recorded, filepath.Base(filepath.Dir(listing)))
	}

	if listed := slices.Sorted(slices.Values(releases.All())); !slices.Equal(recorded, listed) {
		t.Errorf("testdata has the records %v, but testing/internal/releases lists %v", recorded, listed)
	}
}

func TestNothingThatAReleaseOfferedIsGone(t *testing.T) {
	now := offered(t)
	if *record != "" {
		now.write(t, filepath.Join("testdata", *record))
		return
	}

	lastBreaking := read(t, filepath.Join("testdata", lastBreakingRelease))
	for _, release := range releases.All() {
		t.Run(release, func(t *testing.T) {
			old := read(t, filepath.Join("testdata", release))
			checkNoNewEntry(t, release, lastBreaking.packages.breaks(old.packages))

			list := allowed()[release]
			used := make([]bool, len(list))
			for _, gone := range withoutKnownBreaks(t, release, now.missing(t, old)) {
				n := slices.IndexFunc(list, func(a exception) bool { return regexp.MustCompile("^(?:" + a.what + ")$").MatchString(gone) })
				if n < 0 {
					t.Errorf("%s\n\trelease %s had it: keep it, deprecated if need be", gone, release)
					continue
				}
				used[n] = true
			}
			for n, a := range list {
				if !used[n] {
					t.Errorf("%q is in allowed, but nothing of it is gone: remove the entry", a.what)
				}
			}
		})
	}
}

// offer is what a release offers: the packages for Go programs, which also define the fields on the wire, and
// everything else as lines.
type offer struct {
	packages packages
	lines    []string
}

func offered(t *testing.T) offer {
	return offer{declarationsOf(t, moduleDir).importable(t), slices.Concat(commands(t), verbs(), pythonNames(t))}
}

// missing lists what old offers and the present code lacks.
func (now offer) missing(t *testing.T, old offer) (gone []string) {
	for _, line := range old.lines {
		if !slices.Contains(now.lines, line) && !understood(t, line) {
			gone = append(gone, line)
		}
	}
	return slices.Concat(gone, now.packages.breaks(old.packages), now.packages.missingFields(old.packages))
}

const linesFile = "offer.txt"

func (now offer) write(t *testing.T, dir string) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	declarationsOf(t, moduleDir).write(t, dir)
	if err := os.WriteFile(filepath.Join(dir, linesFile), joined(now.lines), 0o644); err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, dir string) offer {
	text, err := os.ReadFile(filepath.Join(dir, linesFile))
	if err != nil {
		t.Fatal(err)
	}
	return offer{readDeclarations(t, dir).importable(t), split(text)}
}
