package python_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
)

func TestPatternsAndOptionalNamesCoverStoredValuesAndFiles(t *testing.T) {
	t.Parallel()
	r := open(t, python.Config{
		Env:     map[string]string{"X_FILE": "file", "X_BOTH": "file", "OTHER": "no", "BELFRY_TOKEN": "no", "LD_X": "no"},
		Secrets: map[string]string{"X_FILE_KEY": "key"},
	})
	j := job(t, execute("import os\nreturn ' '.join(k + '=' + v for k, v in sorted(os.environ.items()) if k.startswith(('X_', 'MAYBE', 'OTHER', 'BELFRY_T', 'LD_X')))"))
	j.Env = []string{"X_*", "MAYBE?", "BEL*", "L*"}
	j.Secrets = []wire.Secret{{Name: "X_BOTH", Value: "stored", Plain: true}, {Name: "X_KEY", Value: "pin"}}
	wantRun(t, r, j, `"X_BOTH=file X_FILE=file X_FILE_KEY=key X_KEY=pin"`, wire.ColdFirst)

	j.Secrets = []wire.Secret{{Name: "MAYBE", Plain: true}}
	wantRun(t, r, j, `"MAYBE= X_BOTH=file X_FILE=file X_FILE_KEY=key"`, wire.ColdReload)

	j.Secrets = []wire.Secret{{Name: "X_KEY", Error: "no key"}}
	failed(t, r, j, "SecretUnreadable")
}

func TestAPlainVariableIsNeverMasked(t *testing.T) {
	t.Parallel()
	r := open(t, python.Config{})
	j := job(t, execute("import os\nprint(os.environ['SITE'])\nreturn os.environ['SITE']"))
	j.Env = []string{"SITE"}

	for value, cold := range []wire.ColdReason{wire.ColdFirst, wire.ColdReload} {
		site := fmt.Sprint("https://shop.example/?id=", value)
		j.Secrets = []wire.Secret{{Name: "SITE", Value: site, Plain: true}}

		if output := wantRun(t, r, j, `"`+site+`"`, cold); !strings.Contains(output, site) {
			t.Errorf("got the output %q, want %s", output, site)
		}
	}
}

func TestAThousandVariablesReachTheWorkerInSeveralPackets(t *testing.T) {
	t.Parallel()
	env := map[string]string{}
	for n := range 1000 {
		env[fmt.Sprint("SHOP_", n)] = strings.Repeat("é", 200)
	}

	r := open(t, python.Config{Env: env})
	j := job(t, execute("import os\nreturn sum(v == 'é' * 200 for v in os.environ.values())"))
	j.Env = []string{"SHOP_*"}
	wantRun(t, r, j, `1000`, wire.ColdFirst)
}
