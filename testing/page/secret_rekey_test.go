package page_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

func TestARekeyRetiresTheOldKey(t *testing.T) {
	p, c := startNode(t)
	secret := must(c.SetSecret(patient(t), api.SecretSet{Name: "API_KEY", Value: firstKey}))(t)

	path := filepath.Join(p.Dir, "secrets.key")
	old := string(must(os.ReadFile(path))(t))
	next, _, _ := p.Belfry("cluster", "key", "--secrets")

	u := visit(t, p, "/secrets")
	u.sees("API_KEY")
	if strings.Contains(u.text(), secret.KeyID) {
		t.Error("the list shows the id of the key, which looks like a part of the value")
	}

	rekeyWith := func(keys string) {
		if err := os.WriteFile(path, []byte(keys), 0o600); err != nil {
			t.Fatal(err)
		}
		u.click("Rekey…")
		u.click("Rekey")
	}

	rekeyWith(old + next)
	u.sees("Nothing has changed")

	rekeyWith(next)
	u.sees("API_KEY needs the key " + secret.KeyID)

	rekeyWith(next + old)
	u.sees("Encrypted 1 secret and 0 other values.")
	u.until("no secret has an older key", `!/older key|cannot decrypt/.test(document.querySelector("table").innerText)`)
}
