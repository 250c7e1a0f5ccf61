package blocks

import (
	"os"
	"path/filepath"
	"testing"
	"time"
)

// The server writes the settings before their checksum. Damage leaves the times of both files as they were.
func TestAKillAfterTheNoteOfAnErasureIsNoDamage(t *testing.T) {
	for later, damaged := range map[string]bool{settingsFile: false, sumFile: true} {
		dir := t.TempDir()
		for name, content := range map[string]string{settingsFile: `{"description":"erased at mark 73, up to 0"}`, sumFile: "0123456789abcdef"} {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if err := os.Chtimes(filepath.Join(dir, later), time.Time{}, time.Now().Add(time.Second)); err != nil {
			t.Fatal(err)
		}
		if fault := CheckSettings(dir); (fault != nil) != damaged {
			t.Errorf("with %s written last, the fault is %v", later, fault)
		}
	}
}
