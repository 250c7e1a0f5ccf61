// Package uploadid makes and recognizes the ids of uploads.
//
// An upload is a file with one large value of an item's data. It belongs to no run: see valstorm/_large.py.
package uploadid

import (
	"crypto/sha256"
	"fmt"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

// Is reports whether an id names an upload.
func Is(id string) bool { return strings.HasPrefix(id, eventlog.UploadPrefix) }

// New returns the same id for all equal uploads of a user for a function. So a duplicate request has the same data.
func New(user, function string, size int64, contentHash string) string {
	sum := sha256.Sum256(fmt.Append(nil, size, " ", contentHash))
	return fmt.Sprintf("%s%x", prefixOf(user, function), sum[:16])
}

// IsOf reports whether a user has made an upload for a function.
func IsOf(id, user, function string) bool {
	return strings.HasPrefix(id, prefixOf(user, function))
}

func prefixOf(user, function string) string {
	sum := sha256.Sum256([]byte(user + "\x00" + function))
	return fmt.Sprintf("%s%x_", eventlog.UploadPrefix, sum[:12])
}
