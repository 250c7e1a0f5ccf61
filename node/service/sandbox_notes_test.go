package service

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/scheduler"
)

func TestSandboxNotesStayShort(t *testing.T) {
	st := scheduler.Status{SandboxGaps: map[string]string{}}
	add := func(names, gaps string, alive bool) {
		for name := range strings.FieldsSeq(names) {
			st.Executors = append(st.Executors, api.ExecStatus{Name: name, Alive: alive})
			st.SandboxGaps[name] = gaps
		}
	}
	add("a b c d e f g", "signals", true)
	add("h i", "files", true)
	add("lost", "files", false)
	add("complete", "", true)

	want := []string{"executors a, b, c, d, e and 2 more: signals", "executors h, i: files"}
	if got := sandboxNotes(st); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}

	for n := range 100 {
		add(strconv.Itoa(n), strconv.Itoa(n), true)
	}
	if got := sandboxNotes(st); len(got) != sandboxNotesMax+1 || !strings.HasPrefix(got[sandboxNotesMax], "more executors") {
		t.Errorf("got %q, want %d notes and a last one for the rest", got, sandboxNotesMax)
	}
}
