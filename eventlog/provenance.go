package eventlog

// Trace is a W3C trace context. Jobs share it, so it never changes.
type Trace struct {
	Parent string `json:"traceparent" cbor:"1,keyasint"`                   // such as 00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01
	State  string `json:"tracestate,omitzero" cbor:"2,keyasint,omitempty"` // the entries of vendors, at most 512 characters
}

// Provenance says which request has led to an item or a run. No decision depends on it, so earlier releases may ignore it.
type Provenance struct {
	// Trace is the W3C trace context of the request or the run that has led to it.
	Trace *Trace `json:"trace,omitzero" cbor:"trace,omitempty"`
	// StartedBy is the id of the user whose request has led to it, or belfry. It is absent if that is the actor of the event.
	StartedBy string `json:"started_by,omitzero" cbor:"started_by,omitempty"`
	// Warning names the fields that a rule of release 0.7.0 has passed on with *** in place of a secret. The run's output begins with it.
	Warning string `json:"warning,omitzero" cbor:"warning,omitempty"`
}
