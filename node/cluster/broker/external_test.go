package broker

import (
	"strings"
	"testing"
)

// The error for an invalid URL does not contain its password.
func TestAnInvalidURLIsReportedWithoutItsPassword(t *testing.T) {
	for _, url := range []string{"admin:topsecret@host:4333", "nats://a:1,admin:topsecret@host:4333", "nats://admin:top%secret@host:4333"} {
		err := ExternalConfig{URL: url}.Validate()
		if err == nil || strings.Contains(err.Error(), "secret") || !strings.Contains(err.Error(), "write nats://host:port") {
			t.Errorf("%s: got error %v, want the right form and no password", url, err)
		}
	}
}
