package intake_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/command/intake"
)

func TestANameIsRefusedOnlyForAValueThatCannotBeASetting(t *testing.T) {
	for line, isRefused := range map[string]bool{
		"POSTGRES_PASSWORD=postgres":          false,
		"S3_PREFIX=invoices":                  false,
		"DEFAULT_TENANT=acme-corp":            false,
		"SHOP=https://shop.example.com/":      false,
		"MEDIA_ROOT=/srv/shop/media":          false,
		"REDIS_URL=redis://localhost:6379/0":  false,
		"DB_PASSWORD=correct-horse-battery":   true,
		"STRIPE=sk_live_4f9a27c1":             true,
		"CACHE_URL=redis://me:hunter@cache/0": true,
		"ACCOUNT=48151623":                    true,
		"email=ann@example.com":               true,
		"diagnosis=confidential-and-readable": true,
	} {
		name, value, _ := strings.Cut(line, "=")
		in := newKeeper(t, 0).Intake(nil, []wire.Secret{{Name: name, Value: value}})

		for _, form := range []string{`{"key":"sync:%s"}`, `{"data":{"%s":1}}`} {
			if _, err := in.Item(fmt.Appendf(nil, form, value), intake.Stored{}); (err != nil) != isRefused {
				t.Errorf("%s with %s gives the error %v", form, line, err)
			}
		}

		item, err := in.Item(fmt.Appendf(nil, `{"data":{"a":%q,"b":{%[1]q:1}}}`, value), intake.Stored{})
		if err != nil || strings.Contains(string(item), value) {
			t.Errorf("data with %s is stored as %s, %v", line, item, err)
		}
	}
}

func TestAnItemKeepsTheNameOfItsFunction(t *testing.T) {
	const item = `{"name":"shop.send_invoices","function":"shop.send_invoices"}`
	in := newKeeper(t, 0).Intake(nil, []wire.Secret{{Name: "S3_PREFIX", Value: "invoices"}})

	if stored, err := in.Item([]byte(item), intake.Stored{}); err != nil || string(stored) != item {
		t.Errorf("the item is stored as %s, %v", stored, err)
	}
}
