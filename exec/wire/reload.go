package wire

// Reloaded answers a request with VerbReload, which has an executor reread its variables and retire its warm workers.
type Reloaded struct {
	// Error says why nothing has changed; "" after a reload.
	Error string `json:"error,omitzero"`
}
