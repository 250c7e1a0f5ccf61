package service

import (
	"fmt"
	"strings"

	"github.com/belfryhq/belfry/node/scheduler"
)

// These keep the status of a large fleet readable.
const (
	sandboxNotesMax = 10
	sandboxNamesMax = 5 // in one note
)

// sandboxNotes say which protections the live executors are missing. Executors with the same gaps share a note. Gaps are
// not problems, because cluster status --check would then fail on most kernels.
func sandboxNotes(st scheduler.Status) (notes []string) {
	var distinct []string
	names := map[string][]string{}
	for _, e := range st.Executors {
		gaps := st.SandboxGaps[e.Name]
		if gaps == "" || !e.Alive {
			continue
		}

		if names[gaps] == nil {
			distinct = append(distinct, gaps)
		}
		names[gaps] = append(names[gaps], e.Name)
	}

	for n, gaps := range distinct {
		if n == sandboxNotesMax {
			return append(notes, "more executors have gaps in their sandboxes: run belfry exec check on their machines")
		}
		notes = append(notes, nameExecutors(names[gaps])+": "+gaps)
	}
	return notes
}

func nameExecutors(names []string) string {
	switch {
	case len(names) == 1:
		return "executor " + names[0]
	case len(names) > sandboxNamesMax:
		return fmt.Sprintf("executors %s and %d more", strings.Join(names[:sandboxNamesMax], ", "), len(names)-sandboxNamesMax)
	default:
		return "executors " + strings.Join(names, ", ")
	}
}
