package compat_test

import (
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/belfryhq/belfry/testing/internal/releases"
	"github.com/belfryhq/belfry/testing/setting"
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
	setting.Long(t)
	if *record != "" {
		writeRecord(t, filepath.Join("testdata", *record))
		return
	}

	now, released := offers(t)
	for _, release := range releases.All() {
		t.Run(release, func(t *testing.T) {
			old := released[release]
			if len(knownBreaks(t, release)) > 0 {
				checkNoNewEntry(t, release, released[lastBreakingRelease].packages.breaks(old.packages))
			}

			checkMovedWork(t, old.packages, now.packages)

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

// offers returns what the present code offers, and what each release did.
func offers(t *testing.T) (now offer, released map[string]offer) {
	const present = "present"
	versions := map[string]declarations{present: declarationsOf(t, moduleDir)}
	for _, release := range releases.All() {
		versions[release] = readDeclarations(t, filepath.Join("testdata", release))
	}
	checked := importable(t, versions)

	released = map[string]offer{}
	for _, release := range releases.All() {
		released[release] = offer{checked[release], readLines(t, filepath.Join("testdata", release))}
	}
	return offer{checked[present], offeredLines(t)}, released
}

func offeredLines(t *testing.T) []string { return slices.Concat(commands(t), verbs(), pythonNames(t)) }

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

func writeRecord(t *testing.T, dir string) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	declarationsOf(t, moduleDir).write(t, dir)
	if err := os.WriteFile(filepath.Join(dir, linesFile), joined(offeredLines(t)), 0o644); err != nil {
		t.Fatal(err)
	}
}

func readLines(t *testing.T, dir string) []string {
	text, err := os.ReadFile(filepath.Join(dir, linesFile))
	if err != nil {
		t.Fatal(err)
	}
	return split(text)
}
