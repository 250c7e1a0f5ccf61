//go:build !windows

package servercmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestAReloadReadsNoOutdatedCopyOfSystemd(t *testing.T) {
	credential := filepath.Join(t.TempDir(), "secrets")
	original := filepath.Join(t.TempDir(), "original")
	renewed := filepath.Join(t.TempDir(), "renewed")
	t.Setenv("CREDENTIALS_DIRECTORY", filepath.Dir(credential))
	t.Setenv("BELFRY_SECRETS_ORIGINAL", original)
	t.Setenv("BELFRY_SECRETS_COPY", renewed)

	for n, step := range []struct{ written, want string }{{credential, credential}, {original, ""}, {renewed, renewed}, {original, ""}} {
		os.WriteFile(step.written, []byte("A=1"), 0o600)
		os.Chtimes(step.written, time.Time{}, time.Unix(int64(1000+n), 0))

		got, err := newestSecrets(credential)
		if got != step.want || got == "" && !strings.Contains(err.Error(), "systemctl reload") {
			t.Errorf("step %d: got %q and %v, want %q", n, got, err, step.want)
		}
	}

	if got, err := newestSecrets("/srv/own"); got != "/srv/own" {
		t.Errorf("got %q and %v in place of the user's own file", got, err)
	}
}
