package wire

// Secret is a stored secret or a stored variable that the Env of a run asks for. A variable of the executor with the same name wins.
type Secret struct {
	Name  string `json:"name"`
	Value string `json:"value,omitzero"`
	Error string `json:"error,omitzero"` // why the leader has no Value, and what to do
	// Plain marks a stored variable, which is never masked. Only executors with Heartbeat.Patterns get any.
	Plain bool `json:"plain,omitzero"`
}

// String hides the value from logs.
func (s Secret) String() string { return s.Name + "=(secret)" }
