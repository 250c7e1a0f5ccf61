package cli

import (
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

func automationVerbs() verb {
	n := entityOf[api.Automation](eventlog.EntityAutomation, nil, nil)
	return records(n, runNow(n.name, n.argument, "run it now (its run fails: automations do not run yet)", n.example("run"), callFlags(), callRequest))
}
