package problem

import (
	"strings"

	"github.com/belfryhq/belfry/node/api"
)

// Problem is one problem of a member.
type Problem struct {
	Kind Kind
	Text string
}

// List has the problems of one member, the worst first.
type List []Problem

// Add appends err, unless it is nil.
func (l *List) Add(kind Kind, err error) {
	if err != nil {
		*l = append(*l, Problem{Kind: kind, Text: err.Error()})
	}
}

// Encode returns the list as a heartbeat carries it.
func (l List) Encode() (text, kinds string) {
	var texts, names []string
	for _, p := range l {
		texts = append(texts, p.Text)
		names = append(names, p.Kind.String())
	}
	return strings.Join(texts, "; "), strings.Join(names, " ")
}

// AddOfMember appends what a member has encoded. A missing or unknown kind counts as Other.
func AddOfMember(st *api.ClusterStatus, member, text, kinds string) {
	if text == "" {
		return
	}

	st.Problems = append(st.Problems, "node "+member+": "+text)
	for name := range strings.SplitSeq(kinds, " ") {
		addKind(st, kindNamed(name))
	}
}
