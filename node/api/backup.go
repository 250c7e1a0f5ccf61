package api

import "encoding/json/jsontext"

// The streams of a backup.
const (
	BackupEvents = "events"
	BackupOutput = "output"
	// BackupFiles has the files of runs. Ask for it right after the events, if their SavedStream has HasFiles.
	BackupFiles = "files"
)

// HeaderBackupEnd marks the response that follows the last chunk: see Backup.
const HeaderBackupEnd = "Belfry-Backup-End"

// Backup is the request of cluster.backup, and its response. The node sends the stream to the subject To, in chunks. It sends
// the next one when the caller has published an empty message on the reply subject of the last. The last message has no
// reply subject, and is JSON with id, settings, closed, has_files and error.
//
// A node on an external NATS also accepts an empty To, since only responses pass between accounts. To of the response is then
// the subject at which the caller requests each chunk. Each request is a random key of 32 bytes. Its response is a nonce of
// 12 bytes, and the chunk encrypted with AES-GCM. The last response has the header Belfry-Backup-End, and that JSON in plain.
type Backup struct {
	Stream string `json:"stream"` // BackupEvents, BackupOutput or BackupFiles
	To     string `json:"to"`     // the subject that gets the chunks; it begins with _INBOX. On an external NATS it may be empty: request each chunk at `to` of the response
}

// SavedStream ends the chunks of a stream. Together they are the file stream.tar.s2 of "nats stream backup".
type SavedStream struct {
	ID       string         `json:"id,omitzero"`        // of the event stream
	Settings jsontext.Value `json:"settings,omitzero"`  // the file backup.json
	Closed   bool           `json:"closed,omitzero"`    // the Belfry has a cluster key
	HasFiles bool           `json:"has_files,omitzero"` // after the events: the backup also needs BackupFiles
	Error    string         `json:"error,omitzero"`     // why the chunks are incomplete
}
