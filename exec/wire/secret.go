package wire

// Secret is a stored secret that a run names in its Env. A variable of the executor with the same name wins.
type Secret struct {
	Name  string `json:"name"`
	Value string `json:"value,omitzero"`
	Error string `json:"error,omitzero"` // why the leader has no Value, and what to do
}

// String hides the value from logs.
func (s Secret) String() string { return s.Name + "=(secret)" }
