package expression

import "cmp"

// Limit gives each further condition, key and data a smaller budget.
func (s *Scope) Limit(steps int) { s.limit = steps }

func (s *Scope) refill() { *s.Budget = cmp.Or(s.limit, budget) }

// Spent is how much of its budget the last evaluation has taken.
func (s *Scope) Spent() int { return cmp.Or(s.limit, budget) - max(*s.Budget, 0) }
