// Package fileref finds the references to files in JSON, and makes the ids of uploads.
//
// An upload is a file with one large value of an item's data. It belongs to no run: see valstorm/_large.py.
package fileref

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

// uploadPrefix cannot begin the id of a run's file, since the id of a run has one underscore.
const uploadPrefix = "fil_upload_"

var reference = regexp.MustCompile(`"belfry_file"\s*:\s*"(fil_[\w-]+)"`)

// In returns the sorted ids of the files to which JSON refers. It does not decode escapes, which no reference needs.
func In(data []byte) (ids []string) {
	if !bytes.Contains(data, []byte(`"belfry_file"`)) { // nearly all data
		return nil
	}

	for _, match := range reference.FindAllSubmatch(data, -1) {
		if id := string(match[1]); eventlog.RunOfFile(id) != "" {
			ids = append(ids, id)
		}
	}

	slices.Sort(ids)
	return slices.Compact(ids)
}

// UploadsIn is In for uploads alone.
func UploadsIn(data []byte) []string {
	return slices.DeleteFunc(In(data), func(id string) bool { return !IsUpload(id) })
}

// IsUpload reports whether an id names an upload.
func IsUpload(id string) bool { return strings.HasPrefix(id, uploadPrefix) }

// UploadID is the same for all equal uploads of a user for a function. So a duplicate request has the same data.
func UploadID(user, function string, size int64, contentHash string) string {
	sum := sha256.Sum256(fmt.Append(nil, size, " ", contentHash))
	return fmt.Sprintf("%s%x", prefixOf(user, function), sum[:16])
}

// IsUploadOf reports whether a user has made an upload for a function.
func IsUploadOf(id, user, function string) bool {
	return strings.HasPrefix(id, prefixOf(user, function))
}

func prefixOf(user, function string) string {
	sum := sha256.Sum256([]byte(user + "\x00" + function))
	return fmt.Sprintf("%s%x_", uploadPrefix, sum[:12])
}
