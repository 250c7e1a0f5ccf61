package main

import (
	"runtime/debug"
	"slices"
	"strings"
	"testing"
)

// The setting has an effect only on macOS and Windows, so the test reads it from the build.
func TestSSLCertFileLeavesTheAuthoritiesOfTheSystemTrusted(t *testing.T) {
	const want = "x509sslcertoverrideplatform=0"

	build, _ := debug.ReadBuildInfo()
	isSet := slices.ContainsFunc(build.Settings, func(s debug.BuildSetting) bool {
		return s.Key == "DefaultGODEBUG" && strings.Contains(s.Value, want)
	})
	if !isSet {
		t.Errorf("the build has the settings %v, want %s", build.Settings, want)
	}
}
