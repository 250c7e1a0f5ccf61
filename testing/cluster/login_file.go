package cluster

import (
	"crypto/rand"
	"os"
	"path/filepath"
	"sync"
)

var loginHidden sync.Once

// HideLogin keeps commands from the login of the person who runs the tests. It changes the environment, which they
// inherit. Binary calls it.
func HideLogin() {
	loginHidden.Do(func() {
		_ = os.Unsetenv("BELFRY_TOKEN") // these names are valid, so the calls cannot fail
		_ = os.Unsetenv("BELFRY_FINGERPRINT")
		_ = os.Unsetenv("BELFRY_SERVER")
		_ = os.Setenv("BELFRY_LOGIN_FILE", filepath.Join(os.TempDir(), "belfry-no-login-"+rand.Text()))
	})
}
