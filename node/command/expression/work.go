package expression

// Spent is how much of its budget the last evaluation has taken.
func (s *Scope) Spent() int { return budget - max(*s.Budget, 0) }
