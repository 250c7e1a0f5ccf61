package eventlog

import (
	"crypto/sha256"
	"encoding/hex"
	"regexp"
	"strings"
)

// File describes a file that the code of a run has attached. Its bytes are in another stream.
type File struct {
	ID     string `json:"id"`
	Name   string `json:"name"`
	Size   int64  `json:"size"`
	SHA256 string `json:"sha256"`
}

// FileAttached says that all bytes of a file are stored.
type FileAttached struct {
	RunAttempt
	File File `json:"file"`
}

func (*FileAttached) verb() string { return "file_attached" }

// FileID is the id of a run's file. A replay that attaches the same bytes under the same name gets the same id.
func FileID(run, name, contentHash string) string {
	sum := sha256.Sum256([]byte(name + "\x00" + contentHash))
	return "fil_" + strings.TrimPrefix(run, PrefixRun) + "_" + hex.EncodeToString(sum[:16])
}

var fileID = regexp.MustCompile(`^fil_([A-Za-z0-9_-]{1,128})_[0-9a-f]{32}$`)

// RunOfFile is the id of the run that has attached a file. It is "" for an invalid id.
func RunOfFile(id string) string {
	match := fileID.FindStringSubmatch(id)
	if match == nil {
		return ""
	}
	return PrefixRun + match[1]
}
