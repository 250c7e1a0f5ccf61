package scheduler_test

import (
	"os"
	"slices"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
)

// restoreWithoutKey returns what the node finds in its data, and whether it then makes a key to encrypt a secret.
func (h *harness) restoreWithoutKey() (lost string, makesKey bool) {
	h.t.Helper()
	h.restore(time.Second)
	h.SecretsKey().Own = true
	h.SecretsKey().Read()

	lost, err := h.FindLostKey(h.t.Context())
	if err != nil {
		h.t.Fatal(err)
	}

	in := h.Intake(siteSecret)
	_, _ = in.Value([]byte(siteData))

	_, err = os.Stat(h.SecretsKey().Path)
	return lost, err == nil
}

func TestARestoredNodeMakesNoKeyIfItsDataNeedsAnother(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		h.setSecret("SITE", siteValue)
		h.createFunction("f", "1s")
		h.do(h.newItem("one", "f", time.Hour, h.withSiteData))
		h.do(command.DeleteSecret{By: h.by(api.Admin), Request: api.SecretDelete{Name: "SITE"}})
		old := h.SecretsKey().LastIDs()

		lost, makesKey := h.restoreWithoutKey()
		defer h.Stop()
		if lost != old[0] || makesKey {
			t.Errorf("the lost key is %q, want %q; a new key: %v", lost, old, makesKey)
		}

		time.Sleep(5 * time.Second)
		if _, needed := h.SecretKeys(); !slices.Contains(needed, "") {
			t.Errorf("the node needs the keys %q, want any", needed)
		}
	})
}

func TestARestoredNodeWithPlainDataMakesItsKey(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		h.createFunction("f", "1s")
		h.do(h.newItem("one", "f", time.Hour))

		lost, makesKey := h.restoreWithoutKey()
		defer h.Stop()
		if lost != "" || !makesKey {
			t.Errorf("the lost key is %q; a new key: %v", lost, makesKey)
		}
	})
}
