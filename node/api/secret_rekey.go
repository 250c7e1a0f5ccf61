package api

// SecretRekey is the request of secret.rekey, which responds with RekeyProgress.
type SecretRekey struct {
	Cursor string `json:"cursor,omitzero"` // the field next of the previous response
}

// RekeyProgress says how far secret.rekey has come. No other key is needed once Next is "" and UnreadableCount is 0.
type RekeyProgress struct {
	KeyID   string `json:"key_id"`  // the id of the first key in secrets.key
	Secrets int    `json:"secrets"` // how many secrets were encrypted with it, since the request without a cursor
	Results int    `json:"results"` // how many values in results and data were
	// Pass counts the searches through all records, from 1. The last pass finds nothing left to encrypt.
	Pass    int `json:"pass"`
	Checked int `json:"checked"` // how many records and steps this pass has visited
	// Unreadable lists what this request could not decrypt. Each pass finds it again.
	Unreadable      []UnreadableValue `json:"unreadable,omitzero"`
	UnreadableCount int               `json:"unreadable_count"` // how many of those this pass has found
	Next            string            `json:"next"`             // the cursor of the next request; "" at the end
}

// UnreadableValue is a secret, or a value in a result or in data, that the leader cannot decrypt.
type UnreadableValue struct {
	Secret string `json:"secret,omitzero"` // the name of the secret
	Run    string `json:"run,omitzero"`    // the id of the run
	Step   int    `json:"step,omitzero"`   // the number of its step; absent for the run itself and its calls
	Record string `json:"record,omitzero"` // in place of Run: the id of a schedule, a rule, an automation or a message
	KeyID  string `json:"key_id"`          // the id of the key that it needs
	// Damaged says that secrets.key has that key, and the ciphertext does not fit it.
	Damaged bool `json:"damaged,omitzero"`
}
