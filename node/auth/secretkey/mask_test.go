package secretkey_test

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/auth/secretkey"
)

func newRing(t *testing.T) *secretkey.Ring {
	t.Helper()
	ring := &secretkey.Ring{Path: filepath.Join(t.TempDir(), secretkey.File), Own: true}
	if _, err := ring.Ensure(); err != nil {
		t.Fatal(err)
	}
	return ring
}

func masksOf(masked, actual string, key *secretkey.Key) eventlog.Masks {
	unmasked := &wire.Unmasked{Result: []byte(actual), Secrets: []wire.Secret{{Name: "KEY", Value: "12345678"}}}
	return eventlog.Masks{secretkey.NewMask([]byte(masked), unmasked, key, eventlog.LevelSafeDefaults)}
}

func TestRestoreGivesTheTrueResult(t *testing.T) {
	ring := newRing(t)
	filler := strings.Repeat("x", wire.ResultBytesMax-10)

	for _, c := range []struct {
		name, masked, actual string
		whole                bool
	}{
		{"strings and names", `{"***":["a ***/é ***",1.50,null]}`, `{"12345678":["a 12345678/é %3112345678",1.50,null]}`, false},
		{"a number", `["***",18446744073709551616]`, `[12345678,18446744073709551616]`, false},
		{"a part of a number", `["***9"]`, `[123456789]`, true},
		{"asterisks of the code", `["*******","***","a***b***"]`, `["**12345678**","***","a***b12345678"]`, false},
		{"text that also occurs in the secret", `"***4***"`, `"12345678412345678"`, false},
		{"a result that is masked as a whole", `"***"`, `{"12345678":1,"%312345678":2}`, true},
		{"the largest result", `"***` + filler + `"`, `"12345678` + filler + `"`, false},
		{"the largest result, masked as a whole", `"***"`, `["` + filler + `"]`, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			masks := masksOf(c.masked, c.actual, ring.KeyAmong(nil))

			got, secrets, err := secretkey.Unmask([]byte(c.masked), masks, ring)
			if err != nil || string(got) != c.actual || len(secrets) != 1 || secrets[0].Value != "12345678" || masks[0].Whole != c.whole {
				t.Errorf("got %.100s with %v, whole %t, error %v", got, secrets, masks[0].Whole, err)
			}
			if len(c.masked)+masks.Size() > wire.ResultBytesMax || len(c.masked)+masks.StoredSize() > eventlog.EventBytesMax {
				t.Errorf("the mask counts %d bytes, and has %d", masks.Size(), masks.StoredSize())
			}
		})
	}
}

func TestRestoreNeverGivesAMaskedResult(t *testing.T) {
	ring := newRing(t)
	masks := masksOf(`"***"`, `"12345678"`, ring.KeyAmong(nil))

	if _, _, err := secretkey.Unmask([]byte(`"***"`), masks, newRing(t)); !errors.Is(err, secretkey.ErrOtherKey) {
		t.Errorf("another key gives %v", err)
	}
	if _, _, err := secretkey.Unmask([]byte(`"***"`), masksOf(`"***"`, `"12345678"`, nil), ring); !errors.Is(err, secretkey.ErrLost) {
		t.Errorf("a mask without a ciphertext gives %v", err)
	}
	if got, _, err := secretkey.Unmask([]byte(`["***","***"]`), masks, ring); err == nil {
		t.Errorf("the mask of another result gives %s", got)
	}
}

// Whatever the limits let in has to fit the event of its step.
func TestResultsWithinTheLimitFitAnEvent(t *testing.T) {
	one := masksOf(`"***"`, `"12345678"`, newRing(t).KeyAmong(nil)).InList(999)

	count := wire.ResultBytesMax / (len(`"***"`) + one.Size())
	if stored := count * (len(`"***",`) + one.StoredSize()); count < 1000 || stored > eventlog.EventBytesMax {
		t.Errorf("%d results are within the limit, and take %d bytes", count, stored)
	}
}
