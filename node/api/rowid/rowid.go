// Package rowid makes the ids of the items that stand for the rows of an imported list.
//
//	sci_ Z <hash of the list's name> <hash of the cells that identify the row> <version> <hash of its due time or delay>
//
// So the log needs no record of lists, and two imports that run at once give a row the same id. The format is stored data:
// never change it.
package rowid

import (
	"crypto/sha256"
	"encoding/base32"
	"fmt"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

// The parts fill the 36 characters that an id may have.
const (
	prefix        = eventlog.PrefixItem + "Z"
	listLength    = 11
	rowLength     = 15
	versionLength = 5
	dueLength     = 4

	rowEnd     = len(prefix) + listLength + rowLength
	versionEnd = rowEnd + versionLength
)

// OfList returns the beginning of the ids of a list. The case and the spaces of its name do not matter.
func OfList(name string) string {
	return prefix + hash(strings.ToLower(strings.Join(strings.Fields(name), " ")))[:listLength]
}

// OfRow returns the beginning of the ids of a row. list comes from OfList.
func OfRow(list string, cells []string) string {
	return list + hash(strings.Join(cells, "\x00"))[:rowLength]
}

// Join returns the id of a version of a row. Each item that replaces another has the next version.
// due is the row's due time or its delay, in one form.
func Join(row string, version int, due string) string {
	return fmt.Sprintf("%s%0*d%s", row, versionLength, version, hashOfDue(due))
}

// HadDue reports whether the row had this due time when it got the id. The item may have been started early since.
func HadDue(id, due string) bool {
	row, _ := Split(id)
	return row != "" && id[versionEnd:] == hashOfDue(due)
}

func hashOfDue(due string) string { return hash(due)[:dueLength] }

// Split is the inverse of Join. row is "" for any other id.
func Split(id string) (row string, version int) {
	if len(id) != versionEnd+dueLength || !strings.HasPrefix(id, prefix) {
		return "", 0
	}

	version, err := strconv.Atoi(id[rowEnd:versionEnd])
	if err != nil {
		return "", 0
	}
	return id[:rowEnd], version
}

func hash(text string) string {
	sum := sha256.Sum256([]byte(text))
	return base32.HexEncoding.EncodeToString(sum[:])
}
