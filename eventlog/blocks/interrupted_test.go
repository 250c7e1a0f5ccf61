package blocks

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/belfryhq/belfry/testing/setting"
)

func TestAnInterruptedChangeOfSettingsIsCompleted(t *testing.T) {
	for _, test := range []struct {
		name          string
		before, after []byte
	}{
		{"a cluster grows to five nodes", settingsWith(t, 3, ""), settingsWith(t, 5, "")},
		{"a cluster shrinks from five nodes", settingsWith(t, 5, ""), settingsWith(t, 3, "")},
		{"an erasure removes output", settingsWith(t, 1, ""), settingsWith(t, 1, "erased at mark 73, up to 9")},
		{"an erasure removes files", settingsWith(t, 1, ""), settingsWith(t, 1, "rewritten at mark 73, up to 9")},
	} {
		t.Run(test.name, func(t *testing.T) {
			dir := t.TempDir()
			interruptChange(t, dir, test.before, test.after)

			if fault := CheckSettings(dir); fault != nil {
				t.Errorf("the settings count as damaged: %v", fault)
			}
			if err := FinishSettings(dir); err != nil {
				t.Fatal(err)
			}

			got, err := os.ReadFile(filepath.Join(dir, sumFile))
			if want := settingsSum(dir, test.after); err != nil || !bytes.Equal(got, want) {
				t.Errorf("the checksum is %s, want %s: %v", got, want, err)
			}
		})
	}
}

// One wrong bit can set a limit, by which the server would delete events.
func TestAFlippedBitIsNeverAnInterruptedChange(t *testing.T) {
	setting.Long(t)
	dir := t.TempDir()
	before := settingsWith(t, 5, "")

	for _, after := range [][]byte{before, settingsWith(t, 3, "")} {
		for bit := range 8 * len(after) {
			flipped := bytes.Clone(after)
			flipped[bit/8] ^= 1 << (bit % 8)
			interruptChange(t, dir, before, flipped)

			if CheckSettings(dir) == nil {
				t.Fatalf("damaged settings are accepted: %s", flipped)
			}
		}
	}
}

// settingsWith returns the settings of a stream, as the server writes them.
func settingsWith(t *testing.T, replicas int, description string) []byte {
	t.Helper()

	cfg := server.StreamConfig{Name: "EVENTS", Description: description, Storage: server.FileStorage, Replicas: replicas}
	settings, err := json.Marshal(server.FileStreamInfo{StreamConfig: cfg})
	if err != nil {
		t.Fatal(err)
	}

	return settings
}

// interruptChange leaves the new settings in dir, with the checksum of the old ones.
func interruptChange(t *testing.T, dir string, before, after []byte) {
	t.Helper()

	sum := filepath.Join(dir, sumFile)
	err := errors.Join(
		os.RemoveAll(dir), // some file systems flush a file that is overwritten
		os.Mkdir(dir, 0o700),
		os.WriteFile(sum, settingsSum(dir, before), 0o600),
		os.Chtimes(sum, time.Time{}, time.Unix(1, 0)),
		os.WriteFile(filepath.Join(dir, settingsFile), after, 0o600),
	)
	if err != nil {
		t.Fatal(err)
	}
}

func settingsSum(dir string, settings []byte) []byte {
	hash := hashOf(filepath.Base(dir))
	_, _ = hash.Write(settings)

	return hex.AppendEncode(nil, hash.Sum(nil))
}
