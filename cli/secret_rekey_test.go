package cli

import (
	"os"
	"path/filepath"
	"testing"
)

func TestARekeyThatChangesNothingAsksForTheOrderOfTheKeys(t *testing.T) {
	b := startBelfry(t)
	b.onRequest = func(string, []byte) string { return `{"key_id":"9f86d081884c7d65","pass":1,"checked":5,"next":""}` }

	const transcript = `$ belfry secret rekey
> admin secret.rekey {}
encrypted 0 secrets and 0 other values with the key 9f86d081884c7d65
! belfry: nothing has changed, since all values already use the first key of secrets.key: make sure that the new key is the first line before you remove the others

`
	file := filepath.Join(t.TempDir(), "rekey.txt")
	if err := os.WriteFile(file, []byte(transcript), 0o600); err != nil {
		t.Fatal(err)
	}
	playTranscript(t, b, file, false)
}
