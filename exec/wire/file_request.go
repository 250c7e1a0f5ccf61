package wire

// FileChunkBytes is the size of each chunk of an attached file but the last. In base64, it fits a NATS message of 1 MB.
// Stored files and the package valstorm rely on it, so it never changes.
const FileChunkBytes = 512 << 10

// FileRequest reads a chunk of a file if it has an ID. With a SHA256, it brings a chunk of a file that the run attaches.
// With neither, it asks for FileResult.SizeMax.
type FileRequest struct {
	ID    string `json:"id,omitzero"`
	Chunk int    `json:"chunk"` // from 0

	Name   string `json:"name,omitzero"`
	Size   int64  `json:"size,omitzero"`
	SHA256 string `json:"sha256,omitzero"`
	Data   []byte `json:"data,omitzero"`
}

// FileResult answers a FileRequest.
type FileResult struct {
	// ID is set once the file is attached. Until then, Next is the chunk that the leader needs. A new leader asks for 0 again.
	ID   string `json:"id,omitzero"`
	Next int    `json:"next"`
	// Data is the chunk that was read.
	Data []byte `json:"data"`
	// SizeMax is the size in bytes above which the leader refuses every file of this run. 0 names no limit.
	SizeMax int64 `json:"size_max,omitzero"`
}
