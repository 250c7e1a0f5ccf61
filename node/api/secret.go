package api

import "github.com/belfryhq/belfry/eventlog"

// Limits of secrets.
const (
	// SecretBytesMax bounds a value. A private key with its chain of certificates fits.
	SecretBytesMax = 32 << 10
	// SecretsMax bounds the number of secrets, since each node keeps all in memory and secret.list has no pages.
	SecretsMax = 1000
	// SecretUsersMax bounds each list of the records that use a secret.
	SecretUsersMax = 20
)

// SecretSet is the request of secret.set, which responds with Secret.
type SecretSet struct {
	Name  string `json:"name"`  // the name of an environment variable in capitals, such as STRIPE_KEY
	Value string `json:"value"` // a string without a zero byte; no operation returns it
}

// SecretDelete is the request of secret.delete, which responds with Deleted.
type SecretDelete struct {
	Name string `json:"name"` // the name of the secret
	// Force deletes the secret although functions or webhooks name it.
	Force bool `json:"force,omitzero"`
}

// Secret describes a stored secret. It never has the value.
type Secret struct {
	Name         string        `json:"name"`            // the name of the secret
	CreatedDate  eventlog.Time `json:"created_date"`    // when it was first set
	CreatedBy    string        `json:"created_by"`      // the id of the user who first set it
	ModifiedDate eventlog.Time `json:"modified_date"`   // when it was last set
	ModifiedBy   string        `json:"modified_by"`     // the id of the user who last set it
	KeyID        string        `json:"key_id,omitzero"` // the id of the key in secrets.key that decrypts it
	// Unreadable says that the node's secrets.key is missing, or is not the key of this value. Set the secret again.
	Unreadable bool `json:"unreadable,omitzero"`
	// Functions and Hooks name the secret. A long list is shortened, and MoreUsers counts the rest.
	Functions []eventlog.Ref `json:"functions,omitzero"`
	Hooks     []eventlog.Ref `json:"hooks,omitzero"`
	MoreUsers int            `json:"more_users,omitzero"`
}

// Secrets is the response of secret.list, whose request is ReadInput. The secrets are sorted by name.
type Secrets struct {
	Secrets []Secret `json:"secrets"` // all stored secrets
	// KeyID is the id of the first key in the node's secrets.key, which encrypts new values.
	KeyID string `json:"key_id,omitzero"`
}
