package cluster_test

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/testing/internal/examples"
	"github.com/belfryhq/belfry/testing/setting"
)

// The commands of steps.md, automations.md and approvals.md work as printed.
func TestTheManualOfSteps(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := newManualReader(t)
	manual := examples.Page(t, "steps.md")

	// One wait is real. It passes while the reader types.
	r.save("nap.py", "import valstorm\ndef execute(current_user, **data):\n    print('before')\n    valstorm.sleep('5s')\n    print('after')\n")
	began := time.Now()
	r.types("belfry function create --name nap --file nap.py && belfry function run nap --key nap", "")

	r.follows("steps.md")
	r.follows("automations.md")
	r.follows("approvals.md")
	r.types("belfry run logs --key campaign/ann --follow >/dev/null && belfry run get --key campaign/ann", `(?s)status +Completed.*\| hello to ann@example.com\n +wait for replied +Completed .* replied from admin\n$`)
	r.types("belfry run logs --key drip/dan@example.com --follow && belfry run get --key drip/dan@example.com", `(?s)status +Completed.*reminder +Skipped`)

	// The commands of "Inspect and control a run", with the id of a run that waits for RUN.
	id := `$(belfry run get --key campaign/eve | awk '$1 == "id" {print $2}')`
	r.types(`! belfry function run campaign --key campaign/eve --data '{"email": "eve"}' --wait-timeout 1ms`, "")
	r.types("until belfry run list --waiting | grep campaign/eve; do sleep 0.05; done", "Queued +signal replied +20")
	steer := map[string]string{}
	for _, m := range regexp.MustCompile("(?m)^\\| [^|]+ \\| `(belfry run (\\w+) [^`]*RUN[^`]*)`").FindAllStringSubmatch(manual, -1) {
		steer[m[2]] = strings.Replace(m[1], "RUN", id, 1)
	}
	r.types(steer["get"], "waiting +for signal replied, until 20")
	r.types(steer["list"]+" 2>&1", "no runs")
	r.types(steer["signal"]+" 2>&1", "does not wait for approved now")
	r.types(steer["cancel"], "Canceled")
	r.types(steer["retry"]+" -o json", `"retry_of":"run_`)
	r.types("until belfry run list --waiting --function campaign | grep replied; do sleep 0.05; done", "")
	retried := `$(belfry run list --waiting --function campaign | awk 'NR == 2 {print $1}')`
	r.types("run="+retried+"; "+strings.Replace(steer["skip"], id, "$run", 1)+" && belfry run logs $run --follow && belfry run get $run",
		`(?s)reminder to eve.*hello +Completed \(kept\).*wait for replied +Skipped`)
	r.types("belfry run list --called-by drip", "Completed +1 +mail")

	// The refund of approvals.md. Ada has answered, so the second approval is left to the others.
	r.save("slack.py", "def execute(current_user, text, **rest):\n    print(text)\n")
	r.types("belfry function create --name slack --file slack.py && belfry function create --name refund --file refund.py && belfry user create --id ada", "")
	r.types(`belfry function run refund --key refund --data '{"order": "o7", "amount": 80}' && belfry run signal --key refund approved --user ada`, "")
	r.types("until belfry run get --key refund | grep 'waiting.*from bob'; do sleep 0.05; done; belfry run list --approver bob", "signal approved or declined from bob or eve")
	r.types("! belfry run signal --key refund approved --user ada 2>&1", "from bob or eve, and you are ada")

	r.save("clock.py", "import time, valstorm\ndef execute(current_user, **data):\n    valstorm.sleep(time.time() % 9)\n")
	r.types("belfry function create --name clock --file clock.py 2>&1", `belfry: line 3: time.time\(\) gives another value`)

	r.types("belfry run logs --key nap --follow", `^\S+ +stdout +before\n\S+ +stdout +after\n$`)
	r.types("belfry run get --key nap", `sleep +Completed +\S+ +([5-9]|\d\d)[.\d]*s`)
	if waited := time.Since(began); waited < 5*time.Second {
		t.Errorf("a sleep of 5s ended after %v", waited)
	}
}
