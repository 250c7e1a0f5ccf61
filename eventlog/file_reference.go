package eventlog

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
)

// UploadPrefix begins the id of an upload: a file with one large value of an item's data, which belongs to no run. It
// cannot begin the id of a run's file, since the id of a run has one underscore.
const UploadPrefix = "fil_upload_"

var fileReference = regexp.MustCompile(`"belfry_file"\s*:\s*"(fil_[\w-]+)"`)

// FilesIn returns the sorted ids of the files to which JSON refers. It does not decode escapes, which no reference needs.
func FilesIn(data []byte) (ids []string) {
	if !bytes.Contains(data, []byte(`"belfry_file"`)) { // nearly all data
		return nil
	}

	for _, match := range fileReference.FindAllSubmatch(data, -1) {
		if id := string(match[1]); RunOfFile(id) != "" {
			ids = append(ids, id)
		}
	}

	slices.Sort(ids)
	return slices.Compact(ids)
}

// UploadsIn is FilesIn for uploads alone.
func UploadsIn(data []byte) []string {
	return slices.DeleteFunc(FilesIn(data), func(id string) bool { return !strings.HasPrefix(id, UploadPrefix) })
}
