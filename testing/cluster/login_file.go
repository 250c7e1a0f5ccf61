package cluster

import (
	"crypto/rand"
	"os"
	"path/filepath"
)

// The commands that tests start inherit the environment. They must not use the login of the person who runs the tests.
func init() {
	_ = os.Unsetenv("BELFRY_TOKEN") // these names are valid, so neither call fails
	_ = os.Unsetenv("BELFRY_FINGERPRINT")
	_ = os.Setenv("BELFRY_LOGIN_FILE", filepath.Join(os.TempDir(), "belfry-no-login-"+rand.Text()))
}
