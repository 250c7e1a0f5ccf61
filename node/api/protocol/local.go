package protocol

// LocalPrefix and the verb of a user operation name a request that only the HTTP port sends, such as local.link.
const LocalPrefix = "local."

// LocalRequest is a request whose caller has shown the secret in the data directory of a node.
type LocalRequest struct {
	Node string `json:"node"`
	Body []byte `json:"body"` // as the caller has sent it
}
