package exec

import (
	"errors"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/exec/wire"
)

func TestCodeIsCachedByVersion(t *testing.T) {
	var c codeCache
	if got := completed(&c, 1, content{}); got != (content{}) {
		t.Errorf("got %q from an empty cache, want nothing", got)
	}
	// A restored stream may have other code, files or another lock for a version.
	for _, sent := range []content{{code: "old"}, {code: "new"}, {code: "new", files: `{"a.py":""}`}, {code: "new", files: `{"a.py":""}`, lock: "a==1"}} {
		if completed(&c, 1, sent) != sent || completed(&c, 1, content{}) != sent || completed(&c, 2, content{}) != (content{}) {
			t.Errorf("the cache does not return %q for its version alone", sent)
		}
	}
}

func completed(c *codeCache, version int, sent content) content {
	spec := wire.RunSpec{Function: "f", Version: version, Code: sent.code, Files: sent.files, Lock: sent.lock}
	c.complete(&spec)
	return contentOf(&spec)
}

func TestTheCodeCacheIsBounded(t *testing.T) {
	for name, code := range map[string]string{"small functions": "x", "large functions": strings.Repeat("x", wire.CodeBytesMax)} {
		var c codeCache
		for v := range 2 * codesMax {
			if completed(&c, v, content{code: code}).code != code || len(c.code) > codesMax || c.bytes > codeBytesMax || c.bytes != len(c.code)*len(code) {
				t.Fatalf("%s: got %d bytes of %d functions, want them within the limits", name, c.bytes, len(c.code))
			}
		}
	}
}

func TestStoredAttemptsAreRemembered(t *testing.T) {
	var f fence
	for i := range 3 * storedMax {
		f.remember(storedClaim{Attempt: wire.Attempt{Run: "r", Attempt: i}})
		for _, last := range []int{i, max(0, i-storedMax+1)} {
			r := wire.Run{RunSpec: wire.RunSpec{Run: "r", Attempt: last}}
			if err := f.admit(&r); !errors.Is(err, errStored) {
				t.Fatalf("attempt %d, after %d attempts: got %v, want errStored", last, i, err)
			}
		}
	}
	if n := len(f.stored) + len(f.olderStored); n > 2*storedMax {
		t.Errorf("got %d remembered attempts, want at most %d", n, 2*storedMax)
	}
}

// After a cut of history, a caller may create an item with the same id again.
func TestALaterClaimWithTheSameIDIsNoCopy(t *testing.T) {
	var f fence
	run := wire.Run{ClaimSeq: 7, RunSpec: wire.RunSpec{Run: "r", Attempt: 1}}
	f.remember(storedClaim{wire.Attempt{Run: run.Run, Attempt: run.Attempt}, run.ClaimSeq})
	if f.admit(&run) == nil {
		t.Error("a copy of the stored attempt is admitted")
	}
	run.ClaimSeq = 900
	if err := f.admit(&run); err != nil {
		t.Errorf("the new attempt is refused: %v", err)
	}
}
