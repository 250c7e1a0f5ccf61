package ical

import (
	"slices"
	"strings"
)

// Filter chooses events by parts of their name or category. The zero value takes all.
type Filter struct{ Only, Except []string }

// icsLabel is what a filter sees of an event.
type icsLabel struct{ name, category string }

func (f Filter) takes(label icsLabel) bool {
	isChosen := len(f.Only) == 0 || slices.ContainsFunc(f.Only, label.contains)
	return isChosen && !slices.ContainsFunc(f.Except, label.contains)
}

// Unmatched returns a text that matches no event, and whether there is one. Such a typo would close the wrong days.
func (f Filter) Unmatched(files []*ClosedDays) (string, bool) {
	var events []icsEntry
	for _, file := range files {
		events = append(events, file.entries...)
	}

	for _, text := range slices.Concat(f.Only, f.Except) {
		if !slices.ContainsFunc(events, func(e icsEntry) bool { return e.label.contains(text) }) {
			return text, true
		}
	}
	return "", false
}

// contains ignores case, and the kinds of spaces and apostrophes. An empty text matches nothing.
func (l icsLabel) contains(text string) bool {
	fold := func(s string) string {
		return strings.Join(strings.Fields(strings.ToLower(strings.ReplaceAll(s, "’", "'"))), " ")
	}

	text = fold(text)
	return text != "" && (strings.Contains(fold(l.name), text) || strings.Contains(fold(l.category), text))
}
