package projection

import (
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

// anyRule stands in a hookMatchKey for all rules, also deleted ones.
const anyRule = ""

// hookMatchKey names a rule and a type of event at a hook. It leaves out the hook's own subject, so that it outlasts a change
// of that.
func hookMatchKey(hook, rule, hookSubject, subject string) string {
	return hook + "/" + rule + "/" + strings.TrimPrefix(subject, hookSubject)
}

func (s *State) noteHookMatch(sent *eventlog.MessageSent, seq uint64) {
	if sent.Hook == "" {
		return
	}

	note := func(rule string) {
		key := hookMatchKey(sent.Hook, rule, sent.HookSubject, sent.Subject)
		s.hookMatches.delete(key) // so this event states the row, and needs no restatement
		s.hookMatches.put(key, seq)
	}

	note(anyRule)
	for _, effect := range sent.Effects {
		note(effect.Rule)
	}
}

// LostHookMatch returns the last commit in which a rule acted on a hook's subject that it no longer has, or 0.
// A deleted rule counts only if no rule has the subject, since another one may have replaced it.
func (s *State) LostHookMatch(h *Hook, subject string) (seq uint64) {
	last := s.lastHookMatch(h, anyRule, subject)
	if last == 0 || !slices.ContainsFunc(s.Rules(), func(r *Rule) bool { return r.Subscribes(subject) }) {
		return last
	}

	for _, r := range s.Rules() {
		if r.Revision > 1 && !r.Subscribes(subject) { // an unchanged rule has lost nothing, which saves the read
			seq = max(seq, s.lastHookMatch(h, r.ID, subject))
		}
	}
	return seq
}

func (s *State) lastHookMatch(h *Hook, rule, subject string) uint64 {
	ofEarlierRelease := s.hookMatches.get(hookMatchKey(h.ID, rule, "", subject))
	return max(ofEarlierRelease, s.hookMatches.get(hookMatchKey(h.ID, rule, h.Spec.Subject, subject)))
}
