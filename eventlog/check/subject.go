package check

import (
	"encoding/json"
	"slices"
	"strings"
)

// Subjects is one subject, or several patterns of subjects. JSON has a text or a list.
type Subjects []string

// UnmarshalJSON reads a text or a list.
func (s *Subjects) UnmarshalJSON(data []byte) error {
	if data[0] != '"' {
		return json.Unmarshal(data, (*[]string)(s))
	}
	*s = Subjects{""}
	return json.Unmarshal(data, &(*s)[0])
}

// ownWord is the first word of the subjects of Belfry's own events. Only patterns with the same first word match them.
const ownWord = "belfry"

// feedSubject is the subject under which rules see an event.
func feedSubject(entity, id, verb string) string {
	return ownWord + ".feed." + entity + "." + id + "." + verb
}

// patterns are subjects with wildcards, split into words.
type patterns [][]string

func words(subject string) []string { return strings.Split(subject, ".") }

func patternsOf(subjects Subjects) (all patterns) {
	for _, subject := range subjects {
		all = append(all, words(subject))
	}
	return all
}

func isOwn(words []string) bool { return len(words) > 1 && words[0] == ownWord }

// namesKind says that a pattern may match the kind in a subject. Wildcards stand for six kinds, and all others need their name.
func namesKind(pattern, subject []string) bool {
	const at = 2
	if !isOwn(subject) || len(subject) <= at || slices.Contains([]string{"function", "user", "automation", "trigger", "item", "run"}, subject[at]) {
		return true
	}
	return len(pattern) > at && pattern[at] == subject[at]
}

// match says that a pattern matches the words of a subject: * stands for one word, and > for one or more at the end.
func (p patterns) match(subject []string) bool {
	return slices.ContainsFunc(p, func(pattern []string) bool {
		got := subject
		if last := len(pattern) - 1; pattern[last] == ">" && len(got) > last {
			got = append(got[:last:last], ">")
		}
		return isOwn(pattern) == isOwn(subject) && namesKind(pattern, subject) &&
			slices.EqualFunc(pattern, got, func(want, word string) bool { return want == "*" || want == word })
	})
}
