package eventlog

// ClusterRekeyed replaces ciphertexts by those of another key. The values stay the same, so it is not an event of their
// secrets and runs: these keep their revisions, and rules do not react.
type ClusterRekeyed struct {
	KeyID  string         `json:"key_id"`
	Values []RekeyedValue `json:"values"`
}

// RekeyedValue is the new ciphertext of a secret, a Mask, or the references in data.
type RekeyedValue struct {
	Record string `json:"record"`        // the id of a secret, an item, a run, a schedule, a rule, an automation or a message
	Step   int    `json:"step,omitzero"` // the number of a step, or of an automation's former version; 0 for the record itself
	Call   int    `json:"call,omitzero"` // in place of Step: the number of a CallRow
	// Replaces is the Digest of the former ciphertext. If the record has lost that one meanwhile, nothing changes.
	Replaces   string `json:"replaces"`
	Ciphertext string `json:"ciphertext"`
}

func (*ClusterRekeyed) verb() string { return "rekeyed" }

// Digest identifies a ciphertext among those of its record.
func (v EncryptedValue) Digest() string { return shortHash([]byte(v.Ciphertext)) }
