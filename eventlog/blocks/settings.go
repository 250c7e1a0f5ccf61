package blocks

import (
	"bytes"
	"encoding/hex"
	"encoding/json/jsontext"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"time"
)

// Names of the settings of a stream and of their checksum.
const (
	settingsFile = "meta.inf"
	sumFile      = "meta.sum"
	// stagedFile has new settings while the server writes their checksum. After a crash, the next server renames or deletes it.
	stagedFile = "meta.inf.new"
)

// settingsChanges are the changes that Belfry makes between two known values. The old checksum proves that nothing else differs.
var settingsChanges = []struct{ before, after string }{
	{`"compression":"none"`, `"compression":"s2"`},
	{`"num_replicas":3`, `"num_replicas":5`},
	{`"num_replicas":5`, `"num_replicas":3`},
}

// erasureNote matches the description that an erasure gives to the stream of output, or to that of files.
var erasureNote = regexp.MustCompile(`"description":"(erased|rewritten) at `)

// CheckSettings compares the settings of the stream in dir with their checksum. A server forgets a stream where they
// differ. It returns nil if they are whole, or if FinishSettings can complete them.
func CheckSettings(dir string) *Fault {
	_, fault := unfinished(dir)
	return fault
}

// FinishSettings completes a change that a crash has interrupted: of compression, of the number of replicas, or of the note
// of an erasure. Call it before a server opens the stream, and after Check.
func FinishSettings(dir string) error {
	sum, fault := unfinished(dir)
	if fault != nil || sum == "" {
		return nil //nolint:nilerr // Check has reported a fault; the output of functions may have one
	}
	return replace(filepath.Join(dir, sumFile), []byte(sum))
}

// unfinished returns the right checksum if that of the stream in dir is still the one from before such a change.
// The servers of releases up to 0.7.0 replaced the settings first. It returns "" if the checksum is right.
func unfinished(dir string) (sum string, _ *Fault) {
	sumOf := func(settings []byte) string {
		hash := hashOf(filepath.Base(dir))
		_, _ = hash.Write(settings)
		return hex.EncodeToString(hash.Sum(nil))
	}

	content, err := read(filepath.Join(dir, sumFile), nil)
	if err != nil {
		return "", &Fault{File: filepath.Join(dir, sumFile), Err: err}
	}
	stored := string(content)

	if staged, err := read(filepath.Join(dir, stagedFile), nil); err == nil && stored == sumOf(staged) {
		return "", nil
	}

	settings, err := read(filepath.Join(dir, settingsFile), nil)
	if err != nil {
		return "", &Fault{File: filepath.Join(dir, settingsFile), Err: err}
	}

	sum = sumOf(settings)
	if stored == sum {
		return "", nil
	}

	for _, change := range settingsChanges {
		before := bytes.Replace(settings, []byte(change.after), []byte(change.before), 1)
		if stored == sumOf(before) {
			return sum, nil
		}
	}

	// The note of the erasure before is unknown, so only the times of the files tell a crash from damage.
	if erasureNote.Match(settings) && jsontext.Value(settings).IsValid() && written(dir, settingsFile).After(written(dir, sumFile)) {
		return sum, nil
	}
	return "", &Fault{File: filepath.Join(dir, settingsFile), Err: errors.New("the file does not match its checksum in meta.sum")}
}

// written is when a file was last changed; zero if it has just gone.
func written(dir, name string) time.Time {
	info, err := os.Stat(filepath.Join(dir, name))
	if err != nil {
		return time.Time{}
	}
	return info.ModTime()
}
