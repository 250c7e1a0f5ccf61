package check

import "slices"

// Properties returns the codes of the properties that Commit and Finish judge.
func Properties() []string {
	return []string{
		"L2", "L3", "L6", "L7", "C1", "C2", "C3", "C4", "C5", "C6", "C7", "C8", "C9", "R1", "R2", "R3", "R4", "R9", "K1", "M1", "M2", "M3", "M4", "M5", "M6", "M7",
		"S1", "S2", "S3", "S4", "S5", "S6", "S8", "S9", "Q1", "Q2", "Q3", "Q4", "Q5", "Q6", "Q7", "U1", "U2", "U3", "E1", "N1", "H1", "H2", "H3",
	}
}

// Judged returns those Properties that were judged in this log. Without its beginning, a log restates a rule only long
// after the rule has acted, so the properties of rules are left out. R9 depends on them.
func (v *Verdict) Judged() []string {
	return slices.DeleteFunc(Properties(), func(code string) bool { return v.past.isLost() && (code[0] == 'M' || code == "Q6" || code == "R9") })
}
