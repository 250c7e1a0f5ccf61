package command

import (
	"crypto/sha256"
	"fmt"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

// This file makes and recognizes the ids of uploads.
//
// An upload is a file with one large value of an item's data. It belongs to no run: see valstorm/_large.py.

// IsUploadID reports whether an id names an upload.
func IsUploadID(id string) bool { return strings.HasPrefix(id, eventlog.UploadPrefix) }

// NewUploadID returns the same id for all equal uploads of a user for a function. So a duplicate request has the same data.
func NewUploadID(user, function string, size int64, contentHash string) string {
	sum := sha256.Sum256(fmt.Append(nil, size, " ", contentHash))
	return fmt.Sprintf("%s%x", uploadPrefixOf(user, function), sum[:16])
}

// IsUploadOf reports whether a user has made an upload for a function.
func IsUploadOf(id, user, function string) bool {
	return strings.HasPrefix(id, uploadPrefixOf(user, function))
}

func uploadPrefixOf(user, function string) string {
	sum := sha256.Sum256([]byte(user + "\x00" + function))
	return fmt.Sprintf("%s%x_", eventlog.UploadPrefix, sum[:12])
}
