package problem

import (
	"slices"

	"github.com/belfryhq/belfry/node/api"
)

// Add appends problems to a status. Each text says what is wrong and what to do. Add ignores empty texts.
func Add(st *api.ClusterStatus, kind Kind, texts ...string) {
	for _, text := range texts {
		if text != "" {
			st.Problems = append(st.Problems, text)
			addKind(st, kind)
		}
	}
}

// AddWorst puts a problem before all others.
func AddWorst(st *api.ClusterStatus, kind Kind, text string) {
	st.Problems = slices.Insert(st.Problems, 0, text)
	addKind(st, kind)
}

func addKind(st *api.ClusterStatus, kind Kind) {
	if !slices.Contains(st.ProblemKinds, kind.String()) {
		st.ProblemKinds = append(st.ProblemKinds, kind.String())
	}
}

// Has reports whether a status has a problem of a kind. Some kind is true exactly if "belfry cluster status --check" fails.
func Has(st *api.ClusterStatus, kind Kind) bool {
	if kind == StatusIncomplete {
		return st.Partial
	}
	return slices.Contains(st.ProblemKinds, kind.String())
}
