package compat_test

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// lastBreakingRelease is the last release that was made without a check of all packages.
const lastBreakingRelease = "dc8552f8"

// brokenFile lists the Go names of a release that were already broken in lastBreakingRelease.
func brokenFile(release string) string { return filepath.Join("testdata", release, "broken.txt") }

func knownBreaks(t *testing.T, release string) []string {
	text, err := os.ReadFile(brokenFile(release))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		t.Fatal(err)
	}
	return split(text)
}

// entryOf returns the line of a brokenFile for a break: its message without the old and the new signature.
func entryOf(message string) string {
	entry, _, changed := strings.Cut(strings.TrimPrefix(message, "Go "), "changed from ")
	if changed {
		return entry + "changed"
	}
	return entry
}

// withoutKnownBreaks returns the breaks that the release's brokenFile does not list. It reports lines that are obsolete.
func withoutKnownBreaks(t *testing.T, release string, breaks []string) []string {
	for _, entry := range knownBreaks(t, release) {
		before := len(breaks)
		breaks = slices.DeleteFunc(breaks, func(message string) bool { return entryOf(message) == entry })
		if len(breaks) == before {
			t.Errorf("%q is repaired: remove it from %s", entry, brokenFile(release))
		}
	}
	return breaks
}

// checkNoNewEntry wants that the release's brokenFile lists only the breaks that lastBreakingRelease had.
func checkNoNewEntry(t *testing.T, release string, breaks []string) {
	for _, entry := range knownBreaks(t, release) {
		if !slices.ContainsFunc(breaks, func(message string) bool { return entryOf(message) == entry }) {
			t.Errorf("%s lists %q, which is newer than %s: remove the line, and restore the name", brokenFile(release), entry, lastBreakingRelease)
		}
	}
}
