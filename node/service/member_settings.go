package service

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/api"
)

// This file finds the members of a cluster whose URL, certificate or login settings differ.
//
// Nodes ask each other when a caller wants the status, so heartbeats stay small and nothing is stored.

// MemberSettings is what a node tells the other nodes. Callers get only Started.
type MemberSettings struct {
	Started api.ClusterSettings `json:"started"`
	// Shared are the settings on which members must agree.
	Shared []Setting `json:"shared"`
}

// Setting is one thing on which members must agree.
type Setting struct {
	// Name is shown to people, and identifies the setting in all releases.
	Name string `json:"name"`
	// Values agree with another member's if they have one in common. They are never shown.
	Values []string `json:"values"`
	// Shown describes the value to every caller who may see the status. It may be empty.
	Shown string `json:"shown,omitzero"`
}

// PrivateSetting returns a setting whose value the status does not show.
func PrivateSetting(name, value string) Setting { return Setting{Name: name, Values: []string{value}} }

// PublicSetting returns a setting whose value the status shows.
func PublicSetting(name, value string) Setting {
	return Setting{Name: name, Values: []string{value}, Shown: cmp.Or(value, "none")}
}

// TypicalSettings returns the member that agrees with the most others. Among equals, it prefers the one with the most flags, because
// a forgotten flag is the usual fault, and then the first. members must not be empty.
func TypicalSettings(members []MemberSettings) MemberSettings {
	disagreements := func(m MemberSettings) (count int) {
		for _, other := range members {
			count += len(settingDifferences(m, other))
		}
		return count
	}

	return slices.MinFunc(members, func(a, b MemberSettings) int {
		return cmp.Or(cmp.Compare(disagreements(a), disagreements(b)), cmp.Compare(len(b.Started.Flags), len(a.Started.Flags)))
	})
}

// SettingsProblems returns a sentence for each member that differs from the typical one.
func SettingsProblems(members []MemberSettings) (problems []string) {
	if len(members) == 0 {
		return nil
	}

	typical := TypicalSettings(members)
	for _, m := range members {
		found := settingDifferences(m, typical)
		if len(found) > 0 {
			problems = append(problems, fmt.Sprintf(`node %s differs from node %s in %s: restart it with the same settings and files; "belfry cluster join" shows them`,
				m.Started.Node, typical.Started.Node, strings.Join(found, ", ")))
		}
	}
	return problems
}

// settingDifferences describes the settings in which m differs from other. It skips those that only one of them has.
func settingDifferences(m, other MemberSettings) (found []string) {
	for _, own := range m.Shared {
		at := slices.IndexFunc(other.Shared, func(s Setting) bool { return s.Name == own.Name })
		if at < 0 || own.agrees(other.Shared[at]) {
			continue
		}

		text := own.Name
		if theirs := other.Shared[at].Shown; own.Shown != theirs {
			text += fmt.Sprintf(" (%s has %s, %s has %s)", m.Started.Node, own.Shown, other.Started.Node, theirs)
		}
		found = append(found, text)
	}
	return found
}

func (s Setting) agrees(other Setting) bool {
	return slices.ContainsFunc(s.Values, func(value string) bool { return slices.Contains(other.Values, value) })
}
