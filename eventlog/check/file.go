package check

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
)

// attachedFile is the file of an event file_attached.
type attachedFile struct {
	ID     string `json:"id"`
	Name   string `json:"name"`
	SHA256 string `json:"sha256"`
}

// judgeFile judges S9: a run attaches each file once, under the id that follows from the run, the name and the hash.
func (j *jobs) judgeFile(l *Job, e *Event) {
	file := e.Data.File
	sum := sha256.Sum256([]byte(file.Name + "\x00" + file.SHA256))
	id := fmt.Sprintf("fil_%s_%x", strings.TrimPrefix(e.Data.Run, "run_"), sum[:16])

	switch {
	case file.ID != id:
		j.findings.fail("S9", e.place(), "%s %s attaches %s at %d, whose id should be %s", l.Kind, l.ID, file.ID, e.Seq, id)
	case slices.Contains(l.files, id):
		j.findings.fail("S9", e.place(), "%s %s attaches %s again at %d", l.Kind, l.ID, id, e.Seq)
	}
	l.files = append(l.files, id)
}
