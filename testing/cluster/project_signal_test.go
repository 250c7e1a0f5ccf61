package cluster_test

import (
	"testing"

	"github.com/belfryhq/belfry/testing/setting"
)

func TestAProjectHasARuleThatSignals(t *testing.T) {
	setting.Long(t)
	r := nightly(t)

	const signal = `signal = "replied"`
	r.write("drip.py", inBlock("[[tool.belfry.rule]]", `subject = "reply"`, `key = "k"`, signal))
	r.run(0, "apply .")
	r.has("rule", "drip", "function", "null")

	r.run(0, "rule update drip --signal answered")
	r.run(0, "export .", "1 file written")
	r.run(0, "apply .")
	r.run(0, "rule list", "signal answered")

	r.edit("drip.py", `signal = "answered"`, `after = "1h"`)
	r.run(0, "apply .")
	r.has("rule", "drip", "signal", "null")

	r.edit("drip.py", `after = "1h"`, signal)
	r.run(0, "apply .")
	r.run(0, "rule get drip", `send the signal "replied"`)
}
