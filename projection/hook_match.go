package projection

import (
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

// hookMatchKey names a type of event at a hook. It leaves out the hook's own subject, so that it outlasts a change of that.
func hookMatchKey(hook, hookSubject, subject string) string {
	return hook + "/" + strings.TrimPrefix(subject, hookSubject)
}

func (s *State) noteHookMatch(sent *eventlog.MessageSent, seq uint64) {
	if sent.Hook == "" {
		return
	}

	key := hookMatchKey(sent.Hook, sent.HookSubject, sent.Subject)
	s.hookMatches.delete(key) // so this event states the row, and needs no restatement
	s.hookMatches.put(key, seq)
}

// LastHookMatch returns the last commit in which a rule acted on the type of event that has this subject at a hook.
// It is 0 if history has no such commit.
func (s *State) LastHookMatch(h *Hook, subject string) uint64 {
	ofEarlierRelease := s.hookMatches.get(hookMatchKey(h.ID, "", subject))
	return max(ofEarlierRelease, s.hookMatches.get(hookMatchKey(h.ID, h.Spec.Subject, subject)))
}
