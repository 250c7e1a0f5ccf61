package api

import "github.com/belfryhq/belfry/eventlog"

// Limits of the files that runs attach. Flags of the node limit their size.
const (
	// RunFilesMax bounds the files of a run, which its row and one response list.
	RunFilesMax = 500
	// RunFileNameBytesMax is the longest name that file systems take.
	RunFileNameBytesMax = 255
)

// RunFile is a file that a run has attached. It also works as a reference for valstorm.open.
type RunFile struct {
	ID       string        `json:"belfry_file"`   // the id of the file
	Name     string        `json:"name"`          // the name that the code has given it
	Size     int64         `json:"size"`          // its size in bytes
	SHA256   string        `json:"sha256"`        // the hash of its bytes, in hexadecimal
	Run      string        `json:"run"`           // the id of the run that has attached it
	Attempt  int           `json:"attempt"`       // the attempt that has attached it
	Attached eventlog.Time `json:"attached_date"` // when it was stored
	Expires  eventlog.Time `json:"expires_date"`  // when Belfry removes it, unless its run is unfinished
	Gone     bool          `json:"gone,omitzero"` // its bytes have expired or were erased
}

// RunFiles is the response of run.files.
type RunFiles struct {
	// Files are those of the run, oldest first. The files of other runs follow, if its result or its steps refer to them.
	Files []RunFile `json:"files"`
	// Truncated says that the list has no room for all files of other runs.
	Truncated bool `json:"truncated,omitzero"`
}

// ReadFile asks for a part of a file.
type ReadFile struct {
	File   string `json:"file"`            // the id of the file, which is the field belfry_file of a reference
	Offset int64  `json:"offset,omitzero"` // the position of the first byte, from 0
	Strong bool   `json:"strong,omitzero"`
}

// FilePart is the response of run.read_file.
type FilePart struct {
	File RunFile `json:"file"` // describes the whole file
	Data []byte  `json:"data"` // up to 512 KiB from the offset on, in base64
	More bool    `json:"more"` // further bytes follow: add the length of data to the offset, and ask again
}
