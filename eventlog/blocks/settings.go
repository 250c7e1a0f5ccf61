package blocks

import (
	"bytes"
	"encoding/hex"
	"errors"
	"os"
	"path/filepath"
	"time"

	"github.com/go-json-experiment/json/jsontext"
)

// Names of the settings of a stream and of their checksum.
const (
	settingsFile = "meta.inf"
	sumFile      = "meta.sum"
)

// CheckSettings compares the settings of the stream in dir with their checksum. A server forgets a stream where they
// differ. It returns nil if they are whole, or if FinishSettings can complete them.
func CheckSettings(dir string) *Fault {
	_, fault := unfinished(dir)
	return fault
}

// FinishSettings completes a change that turns compression on or notes an erasure, if a crash has interrupted it. Call it before a server
// opens the stream, and after Check.
func FinishSettings(dir string) error {
	sum, fault := unfinished(dir)
	if fault != nil || sum == "" {
		return nil //nolint:nilerr // Check has reported a fault; the output of functions may have one
	}
	return replace(filepath.Join(dir, sumFile), []byte(sum))
}

// unfinished returns the right checksum if that of the stream in dir is still the one from before such a change.
// The server writes the settings first. It returns "" if the checksum is right.
func unfinished(dir string) (sum string, _ *Fault) {
	var content [2][]byte
	for i, name := range []string{settingsFile, sumFile} {
		file := filepath.Join(dir, name)
		var err error
		if content[i], err = read(file, nil); err != nil {
			return "", &Fault{File: file, Err: err}
		}
	}
	settings, stored := content[0], string(content[1])
	sumOf := func(settings []byte) string {
		hash := hashOf(filepath.Base(dir))
		_, _ = hash.Write(settings)
		return hex.EncodeToString(hash.Sum(nil))
	}
	switch sum = sumOf(settings); stored {
	case sum:
		return "", nil
	case sumOf(bytes.Replace(settings, []byte(`"compression":"s2"`), []byte(`"compression":"none"`), 1)):
		return sum, nil
	}
	// The note of the erasure before is unknown, so only the times of the files tell a crash from damage.
	if bytes.Contains(settings, []byte(`"description":"erased at `)) && jsontext.Value(settings).IsValid() && written(dir, settingsFile).After(written(dir, sumFile)) {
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
