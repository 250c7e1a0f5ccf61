package keyshape_test

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/record/keyshape"
)

// random is the end of made-up keys. They are put together here, so that scanners of repositories do not report them.
const random = "7hQ2mXv9LpR4tZc8WbN3kYd6"

func TestKeysAreValues(t *testing.T) {
	for _, key := range []string{
		"sk_test_" + random, "sk_live_abc123", "sk_test_" + strings.Repeat("x", 24), "whsec_" + random, "ghp_" + random, "xoxb-12-" + random,
		"AKIA" + "ABCDEFGHIJKLMNOP", random, "re_" + random, "SG." + random + "." + random, "deadbeefdeadbeef0000000011111111", "DEADBEEFDEADBEEF0000000011111111",
		"123e4567-e89b-12d3-a456-426614174000", "API_KEY=hunter2", "postgres://ann:pw@db/shop",
	} {
		if !keyshape.IsValue(key) {
			t.Errorf("%s passes as a name", key)
		}
	}
}

func TestNamesAreNotValues(t *testing.T) {
	for name := range strings.FieldsSeq(`STRIPE_KEY SK_TEST_KEY sk_test_key https_proxy npm_config_registry S3_BUCKET_2 PGPASSWORD X
		GOOGLEAPPLICATIONCREDENTIALS ConnectionStrings__DefaultConnectionString Auth0OAuth2S3BucketName TOKEN_3F2A9C0D3F2A9C0D3F2A9C0D my-key`) {
		if keyshape.IsValue(name) {
			t.Errorf("%s is taken for a key", name)
		}
	}
}

func TestTheLineOfAKeyInCode(t *testing.T) {
	for code, want := range map[string]int{
		"import os\n\nKEY = 'sk_live_" + random + "'\n": 3,
		"if key.startswith('sk_test_'):":                0,
		"task_test_" + random + " = 1":                  0,
	} {
		if got := keyshape.Line(code); got != want {
			t.Errorf("%q has a key in line %d, want %d", code, got, want)
		}
	}
}
