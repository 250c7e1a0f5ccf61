package wire

// FanOut names the rows in which the leader keeps the calls of a large step.
type FanOut struct {
	First int `json:"first"`
	Calls int `json:"calls"`
}

// CallsRequest moves a portion of a call_each that does not fit one message. It has Stage or Read.
type CallsRequest struct {
	// Stage has the calls from the index Offset on, of the Wait with which the attempt is about to end.
	Stage  *Wait `json:"stage,omitzero"`
	Offset int   `json:"offset,omitzero"`
	// Secrets occur in Stage, and travel like Item.Secrets.
	Secrets []Secret `json:"-"`

	// Read asks for results. CallbackResult.Step has those of the first rows, with their Failures and Secrets.
	Read FanOut `json:"read,omitzero"`
	Step string `json:"step,omitzero"` // for errors
}
