package eventlog

// PrefixSecret begins the id of a secret. Its name follows, so that all values of a name have one history.
const PrefixSecret = "sec_"

// EncryptedValue is all that the log has of a secret's value. An Updated of a secret has both fields.
type EncryptedValue struct {
	KeyID string `json:"key_id"` // names a key in secrets.key
	// Ciphertext is the nonce, the encrypted value and the tag of AES-256-GCM, in base64. It is valid only under its name.
	Ciphertext string `json:"ciphertext"`
}

// SecretCreated gives a name its first value.
type SecretCreated = Created[EncryptedValue]
