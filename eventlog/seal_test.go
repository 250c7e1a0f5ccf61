package eventlog_test

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
)

// Auditors keep seals for years, so the hash must never change. Python's hashlib has made this one.
func TestASealIsTheDocumentedHash(t *testing.T) {
	const want = "2:cad0ccedb44b590baa9f93a9259470accf7ee81924223fd2e3faf2e9d4ea03a4"
	got := eventlog.Seal{}.Next(1, []byte("[1]")).Next(2, []byte("[2]"))
	var read eventlog.Seal
	if err := read.UnmarshalText([]byte(" " + strings.ToUpper(want) + "\r\n")); got.String() != want || read != got || err != nil {
		t.Errorf("the seal is %v, and its text is read as %v, %v; want %s", got, read, err, want)
	}
}

func TestAMalformedSealIsRefused(t *testing.T) {
	hash := strings.Repeat("ab", 32)
	for _, text := range []string{"", "7", hash, ":" + hash, "-1:" + hash, "7:" + hash[2:], "7:" + hash + "ab", "7:" + hash[1:] + "g"} {
		if err := new(eventlog.Seal).UnmarshalText([]byte(text)); err == nil {
			t.Errorf("%q is taken for a seal", text)
		}
	}
}
