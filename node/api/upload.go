package api

// Upload brings a part of a value that is too large for the data of an item.
type Upload struct {
	Function string `json:"function"`        // the name of the item's function
	Size     int64  `json:"size"`            // the size of the value's JSON, in bytes
	SHA256   string `json:"sha256"`          // the hash of that JSON, in lowercase hexadecimal
	Offset   int64  `json:"offset,omitzero"` // 0 at first, and then next of the last response
	Data     []byte `json:"data"`            // 512 KiB from the offset on, or the rest, in base64
}

// Uploaded is the response of item.upload.
type Uploaded struct {
	File string `json:"belfry_file,omitzero"` // the id of the file, once all its bytes are on disk
	Next int64  `json:"next"`                 // until then, the offset of the part that Belfry needs; 0 again after a failover
	// Scoped says that the token is only for some functions. It cannot send a Celery message that inflates to more than 4 MiB.
	Scoped bool `json:"scoped,omitzero"`
	// Confidential lists the confidential arguments by the names of their tasks, in the response to an empty value.
	Confidential *map[string][]string `json:"confidential,omitzero"`
}
