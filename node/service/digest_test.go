package service

import (
	"maps"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/fileset"
)

// Events store digests and hashes, so all nodes and releases must compute the same ones.
func TestCachedFilesChangeNoDigestAndNoHash(t *testing.T) {
	// UTF-8 and UTF-16 order the last two paths differently.
	files := fileset.Of(map[string]string{"a.py": "x = '<é>\u2028'\n", "\uff21.txt": "", "\U0001f600.txt": ""})
	cached := []byte(`{"name":"f","files":` + files.JSON + `,"code":"\u00e9"}`)
	spaced := []byte(`{"name":"f","files": { ` + files.JSON[1:] + `,"code":"\u00e9"}`)

	if got, want := digest("function.create", cached), digest("function.create", spaced); got != want {
		t.Errorf("the digest is %s, want %s", got, want)
	}

	got := api.SettableOf(eventlog.EntityFunction, cached).Hashes()
	if want := api.SettableOf(eventlog.EntityFunction, spaced).Hashes(); !maps.Equal(got, want) {
		t.Errorf("the hashes are %v, want %v", got, want)
	}
}
