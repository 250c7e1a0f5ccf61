package wire

import "encoding/json/jsontext"

// Secret is a stored secret or a stored variable that the Env of a run asks for. A variable of the executor with the same name wins.
type Secret struct {
	Name  string `json:"name"`
	Value string `json:"value,omitzero"`
	Error string `json:"error,omitzero"` // why the leader has no Value, and what to do
	// Plain marks a stored variable, which is never masked.
	Plain bool `json:"plain,omitzero"`
}

// String hides the value from logs.
func (s Secret) String() string { return s.Name + "=(secret)" }

// Unmasked is the true form of a masked result. The leader encrypts it for the code that reads the result.
type Unmasked struct {
	Result jsontext.Value `json:"result"`
	// Secrets are the values, or parts of values, that occur in Result. They are not encoded, even if they are there.
	Secrets []Secret `json:"secrets"`
}

// String hides the values from logs.
func (Unmasked) String() string { return "(secret)" }
