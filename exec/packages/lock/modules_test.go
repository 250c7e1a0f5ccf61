package lock_test

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/exec/packages/lock"
)

func TestNotesNameTheModulesThatNoPackageResembles(t *testing.T) {
	var text string
	for _, name := range []string{"PyYAML", "pillow", "typing_extensions"} {
		text += name + "==1 --hash=sha256:" + strings.Repeat("0", 64) + "\n"
	}
	if got := lock.Notes(text, []string{"yaml", "PIL", "typing_extensions"}); got != nil {
		t.Errorf("got %q, want no note", got)
	}
	if got := lock.Notes(text, []string{"requests", "shop", "yaml"}); len(got) != 1 || !strings.Contains(got[0], "like requests, shop:") {
		t.Errorf("got %q, want a note about requests and shop", got)
	}
}
