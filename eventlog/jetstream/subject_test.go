package jetstream

import (
	"testing"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/belfryhq/belfry/eventlog"
)

// subjectsOf returns all subjects of up to 4 of these words.
func subjectsOf(words ...string) []string {
	all := append([]string(nil), words...)
	for n := 0; n < len(words)*(1+len(words)*(1+len(words))); n++ {
		for _, word := range words {
			all = append(all, all[n]+"."+word)
		}
	}
	return all
}

func TestSubjectsMatchAsInNATS(t *testing.T) {
	for _, pattern := range subjectsOf("a", "ab", "*", ">") {
		for _, subject := range subjectsOf("a", "ab") {
			if server.IsValidSubject(pattern) && eventlog.MatchSubject(pattern, subject) != server.SubjectMatchesFilter(subject, pattern) {
				t.Errorf("%s and %s: got %v, unlike NATS", pattern, subject, eventlog.MatchSubject(pattern, subject))
			}
		}
	}
}
