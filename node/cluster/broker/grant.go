package broker

// A Grant describes what a NATS connection with a token may do. Package login decides it, and package broker turns
// it into permissions.

// Grant has the rights of one connection. They last until it closes.
type Grant struct {
	User string
	// Suffix follows the user in its subjects: see api.SubjectSuffix.
	Suffix string
	// Inbox is the prefix of the reply subjects that it may read.
	Inbox string
	// Only has the operations of a narrowed token. It is nil for other tokens.
	Only *[]string
	// Feed lets it subscribe to the events.
	Feed bool
	// Server lets it send the requests that NATS itself responds to. NATS publishes such a response on any reply subject,
	// so this is more than a right to read.
	Server bool
}
