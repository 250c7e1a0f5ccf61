package secretkey_test

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/encrypted"
	"github.com/belfryhq/belfry/exec/python/secretmask"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/auth/secretkey"
)

func newEncrypter(t *testing.T) (secretkey.Encrypter, *secretkey.Ring) {
	t.Helper()

	ring := &secretkey.Ring{Path: filepath.Join(t.TempDir(), secretkey.File), Own: true}
	if _, err := ring.Ensure(); err != nil {
		t.Fatal(err)
	}

	var secrets secretmask.Mask
	secrets.AddGuarded("CRM_KEY", "key/4f9a27c1")
	secrets.AddGuarded("ACCOUNT", "1234567890")
	return secretkey.Encrypter{Secrets: secrets, Key: func() (secretkey.Key, error) { return *ring.KeyAmong(nil), nil }}, ring
}

func TestCodeGetsTheDataThatPeopleSeeMasked(t *testing.T) {
	encrypter, ring := newEncrypter(t)
	many := `{"links":[` + strings.Repeat(`"a?k=key/4f9a27c1",`, 1000) + `""],"n":1}`

	for data, shown := range map[string]string{
		`{"b":"plain ***","a":1.50}`:                        `{"b":"plain ***","a":1.50}`,
		`{"url":"a?k=key/4f9a27c1&l=key%2F4f9a27c1","n":1}`: `{"url":"a?k=***&l=***","n":1}`,
		`{"rows":[{"account":1234567890,"n":1}]}`:           `{"rows":[{"account":"***","n":1}]}`,
		`{"by":{"key/4f9a27c1":1},"n":1}`:                   `{"by":"***","n":1}`,
		`{"code":"4938","n":1}`:                             `{"code":"***","n":1}`,
		`{"code":{"digits":[49,38]}}`:                       `{"code":"***"}`,
		`{"code":null}`:                                     `{"code":null}`,
		`{"copied":"a ***[belfry:0:ab:AAAA]"}`:              `{"copied":"***"}`,
		many:                                                `{"links":"***","n":1}`,
	} {
		stored, err := encrypter.Arguments([]byte(data), []string{"code"})
		if got := string(encrypted.Mask(stored)); err != nil || got != shown {
			t.Errorf("people see %.80s, want %s: %v", got, shown, err)
		}

		if again, _ := encrypter.Arguments([]byte(data), []string{"code"}); string(again) != string(stored) {
			t.Errorf("%.80s is encrypted differently each time", data)
		}

		if actual, _, err := secretkey.DecryptData(stored, ring); err != nil || string(actual) != data {
			t.Errorf("code gets %.80s, want %.80s: %v", actual, data, err)
		}
	}
}

func TestAnEscapeDoesNotHideACopiedReference(t *testing.T) {
	encrypter, ring := newEncrypter(t)
	stored, _ := encrypter.Arguments([]byte(`{"a":"key/4f9a27c1"}`), nil)

	copied, _ := encrypter.Arguments([]byte(strings.Replace(string(stored), "*", `\u002a`, 1)), nil)
	copied, _ = eventlog.NormalizeJSON(copied)

	if actual, _, err := secretkey.DecryptData(copied, ring); err != nil || string(actual) != string(stored) {
		t.Errorf("code gets %s, want the text that was sent: %v", actual, err)
	}
}

func TestASecretCannotNameAnArgument(t *testing.T) {
	encrypter, _ := newEncrypter(t)

	if _, err := encrypter.Arguments([]byte(`{"key/4f9a27c1":1}`), nil); !errors.Is(err, secretkey.ErrSecretInName) {
		t.Errorf("got %v", err)
	}
}

func TestAResultBecomesDataWithoutAKey(t *testing.T) {
	_, ring := newEncrypter(t)
	secrets := []wire.Secret{{Name: "CRM_KEY", Value: "key/4f9a27c1"}}

	for masked, actual := range map[string]string{
		`{"own":"***!","url":"a?k=***&l=***","n":"***"}`: `{"own":"***!","url":"a?k=key/4f9a27c1&l=key%2F4f9a27c1","n":1234567890}`,
		`["***9"]`: `[12345678909]`,
		`"***"`:    `{"key/4f9a27c1":[1]}`,
	} {
		mask := secretkey.NewMask([]byte(masked), &wire.Unmasked{Result: []byte(actual), Secrets: secrets}, ring.KeyAmong(nil), eventlog.LevelSafeDefaults)
		data := eventlog.Masks{mask}.InList(1).AsData([]byte(`["***",` + masked + `]`))

		got, found, err := secretkey.DecryptData(data, ring)
		if want := `["***",` + actual + `]`; err != nil || string(got) != want || len(found) != 1 || found[0] != secrets[0] {
			t.Errorf("code gets %s with %v, want %s: %v", got, found, want, err)
		}
	}
}

func TestTheReferencesToAResultDoNotGrowWithItsLinks(t *testing.T) {
	_, ring := newEncrypter(t)
	actual := `["key%2F4f9a27c1",` + strings.Repeat(`"a?k=key/4f9a27c1",`, 1000) + `0]`
	masked := []byte(`["***",` + strings.Repeat(`"a?k=***",`, 1000) + `0]`)
	unmasked := &wire.Unmasked{Result: []byte(actual), Secrets: []wire.Secret{{Name: "CRM_KEY", Value: "key/4f9a27c1"}}}

	data := eventlog.Masks{secretkey.NewMask(masked, unmasked, ring.KeyAmong(nil), eventlog.LevelSafeDefaults)}.AsData(masked)
	if got, _, err := secretkey.DecryptData(data, ring); string(got) != actual || len(data) > wire.ResultBytesMax {
		t.Errorf("%d bytes give %.80s: %v", len(data), got, err)
	}

	old := secretkey.NewMask(masked, unmasked, ring.KeyAmong(nil), eventlog.LevelSafeDefaults-1)
	plaintext, err := ring.Decrypt(secretkey.AssociatedData, eventlog.EncryptedValue{KeyID: old.KeyID, Ciphertext: old.Ciphertext})
	if !strings.Contains(plaintext, `"f":[1,0,0,`) {
		t.Errorf("release 0.7.0 cannot read %.80s: %v", plaintext, err)
	}
}
