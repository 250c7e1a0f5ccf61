package project

import (
	"cmp"
	"encoding/json/v2"
	"fmt"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// A deploy that is too large for one commit is split between groups. The changes of a group affect each other.
type group []*Change

// The stages order the groups.
const (
	stageFirst = iota // new calendars and automations, and limits: they start no work
	stageMain
	stageLast // deletions of records to which others have referred
)

// deletionsTogether is how many deletions of the last stage form a group: one of these records may keep another one from
// being pruned. So many fit one commit.
const deletionsTogether = 400

func (c *Change) stage() int {
	switch {
	case c.Kind == eventlog.EntityLimit, c.isReferable() && c.Action == Create:
		return stageFirst
	case c.isReferable() && c.Action == Delete:
		return stageLast
	}
	return stageMain
}

func (c *Change) isReferable() bool {
	return c.Kind == eventlog.EntityFunction || c.Kind == eventlog.EntityAutomation || c.Kind == eventlog.EntityCalendar
}

func (c *Change) startsWork() bool {
	return c.Kind == eventlog.EntityTrigger || c.Kind == eventlog.EntityRule
}

// begins reports whether a record is new, or comes back after it was retained.
func (c *Change) begins() bool { return c.Action != Delete && (c.before == nil || c.before.pruned()) }

// addedRules is negative if the changes delete more rules than they create.
func (g group) addedRules() (added int) {
	for _, c := range g {
		switch {
		case c.Kind != eventlog.EntityRule:
		case c.Action == Create:
			added++
		case c.Action == Delete && c.Stays == "":
			added--
		}
	}
	return added
}

// inGroups returns the groups in an order in which Belfry can store them. With loose, each rule and trigger is a group.
func inGroups(changes []*Change, loose bool) []group {
	s := newSets(changes)
	s.joinReferences(loose)
	if !loose {
		s.joinTriggers()
		s.joinRules()
		s.joinLateLimits()
	}

	members := map[string]group{}
	var roots []string
	for _, c := range changes {
		root := s.find(c.ID)
		if members[root] == nil {
			roots = append(roots, root)
		}
		members[root] = append(members[root], c)
	}

	stages := s.stages()
	slices.SortStableFunc(roots, func(a, b string) int {
		return cmp.Or(cmp.Compare(stages[a], stages[b]), cmp.Compare(members[a].addedRules(), members[b].addedRules()))
	})

	var groups []group
	for _, root := range roots {
		groups = append(groups, members[root])
	}
	return groups
}

// sets is a union-find structure. Its elements are the ids of changes, and names for what they share.
type sets struct {
	changes []*Change
	byID    map[string]*Change
	parent  map[string]string
}

func newSets(changes []*Change) *sets {
	s := &sets{changes: changes, byID: map[string]*Change{}, parent: map[string]string{}}
	for _, c := range changes {
		s.byID[c.ID] = c
	}
	return s
}

func (s *sets) find(element string) string {
	parent := s.parent[element]
	if parent == "" {
		return element
	}

	root := s.find(parent)
	s.parent[element] = root
	return root
}

func (s *sets) join(a, b string) {
	if s.find(a) != s.find(b) {
		s.parent[s.find(a)] = s.find(b)
	}
}

// stages returns the latest stage of each set, by its root.
func (s *sets) stages() map[string]int {
	stages := map[string]int{}
	for _, c := range s.changes {
		root := s.find(c.ID)
		stages[root] = max(stages[root], c.stage())
	}
	return stages
}

// joinReferences joins a change with those of the records to which it refers, and limits that share a function.
func (s *sets) joinReferences(loose bool) {
	deletions := 0
	for _, c := range s.changes {
		if loose && c.startsWork() {
			continue
		}

		if c.stage() == stageLast {
			s.join(c.ID, fmt.Sprint("deletions ", deletions/deletionsTogether))
			deletions++
		}

		for _, id := range slices.Concat(targets(c.oldFields()), targets(c.request)) {
			if c.Kind == eventlog.EntityLimit {
				s.join(c.ID, "limit of "+id)
			}

			// Belfry decides by the other records whether one can be pruned. Triggers and rules are too many to join it.
			other := s.byID[id]
			if other != nil && (other.stage() == c.stage() || other.stage() == stageLast && !c.startsWork()) {
				s.join(c.ID, id)
			}
		}
	}
}

// joinTriggers joins a pruned trigger with its successors: those of its target that are most alike.
func (s *sets) joinTriggers() {
	keys := func(f api.Fields) []string {
		target := idOf(f["function"]) + idOf(f["automation"])
		data := " data " + hashOf(f["data"])
		schedule := " at " + textOf(f["cron_schedule"])
		return []string{target + data + schedule, target + data, target + schedule, target}
	}

	starting := map[string][]*Change{}
	for _, c := range s.changes {
		if c.Kind == eventlog.EntityTrigger && c.begins() {
			for _, key := range keys(c.request) {
				starting[key] = append(starting[key], c)
			}
		}
	}

	for _, c := range s.changes {
		if c.Kind != eventlog.EntityTrigger || c.Action != Delete {
			continue
		}

		own := keys(c.oldFields())
		best := own[max(0, slices.IndexFunc(own, func(key string) bool { return starting[key] != nil }))]
		for _, successor := range starting[best] {
			s.join(c.ID, successor.ID)
		}

		if len(starting[best]) > 1 {
			starting[best] = starting[best][:1] // they are one set now
		}
	}
}

// joinRules joins a rule that may give up messages with the rules that can match them. It also joins a rule with the records
// whose old names it tests.
func (s *sets) joinRules() {
	subjects := map[*Change][]string{}
	for _, c := range s.changes {
		if c.Kind == eventlog.EntityRule {
			subjects[c] = slices.Concat(subjectsOf(c.oldFields()), subjectsOf(c.request))
		}
	}

	for c, own := range subjects {
		if c.begins() {
			continue
		}

		yields := c.changesMatching()
		for other, theirs := range subjects {
			if yields && anyOverlap(own, theirs) {
				s.join(c.ID, other.ID)
			}
		}

		when := textOf(c.oldFields()["when"])
		for _, other := range s.changes {
			if other.losesName() && strings.Contains(when, other.before.Name) {
				s.join(c.ID, other.ID)
			}
		}
	}
}

// joinLateLimits concerns limits that wait for a deletion. New work for their new functions must wait as long.
func (s *sets) joinLateLimits() {
	stages := s.stages()
	late := map[string]string{} // limits, by function
	for _, c := range s.changes {
		if c.Kind != eventlog.EntityLimit || stages[s.find(c.ID)] == stageFirst {
			continue
		}

		old := targets(c.oldFields())
		for _, id := range targets(c.request) {
			if !slices.Contains(old, id) {
				late[id] = c.ID
			}
		}
	}

	for _, c := range s.changes {
		if limit := late[idOf(c.request["function"])]; limit != "" {
			s.join(c.ID, limit)
		}
	}
}

// changesMatching reports whether an existing rule gets other messages, or other keys for them.
func (c *Change) changesMatching() bool {
	old := c.oldFields()
	differs := func(field string) bool { return textOf(old[field]) != textOf(c.request[field]) }
	return !slices.Equal(subjectsOf(old), subjectsOf(c.request)) || differs("when") || differs("key") || isPaused(old) != isPaused(c.request)
}

func anyOverlap(patterns, others []string) bool {
	return slices.ContainsFunc(patterns, func(a string) bool {
		return slices.ContainsFunc(others, func(b string) bool { return overlap(a, b) })
	})
}

func subjectsOf(rule api.Fields) []string {
	var subjects eventlog.Subjects
	_ = json.Unmarshal(rule["subject"], &subjects) // Belfry says what is wrong with it
	return subjects
}

// overlap reports whether two patterns can match the same subject.
func overlap(a, b string) bool {
	wordA, restA, moreA := strings.Cut(a, ".")
	wordB, restB, moreB := strings.Cut(b, ".")

	switch {
	case wordA == ">" || wordB == ">":
		return true
	case wordA != wordB && wordA != "*" && wordB != "*", moreA != moreB:
		return false
	}
	return !moreA || overlap(restA, restB)
}
