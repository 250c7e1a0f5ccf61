package cluster_test

import (
	"os/exec"
	"regexp"
	"testing"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/internal/examples"
	"github.com/belfryhq/belfry/testing/setting"
)

// mistakes has one wrong use of valstorm in each of its lines 4 to 9.
const mistakes = `import valstorm
from valstorm.client import Client
from campaign import send_mail
valstorm.step("mail", send_mail, "ann", 5)
valstorm.schedule("mail", aftr="1d")
valstorm.Snooze(hold="all")
number: int = valstorm.run.id
valstorm.wait_for("yes").data
text: str = Client().item.get("sci_1")
`

// The Python examples of python-client.md and testing.md work as printed, with the wheel installed.
func TestTheManualOfTheWheel(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := newManualReader(t)
	manual := examples.Page(t, "python-client.md") + examples.Page(t, "testing.md")
	for _, block := range examples.Blocks(manual) {
		if block.File != "" {
			r.save(block.File, block.Text)
		}
	}

	r.save("mistakes.py", mistakes)
	r.save("typed_client.py", readManual(t, "testdata/typed_client.py"))
	r.save("typed_tasks.py", readManual(t, "testdata/typed_tasks.py"))
	r.types(`python3 -m venv --without-pip env && python3 -m zipfile -e "$(belfry sdk wheels)" env/lib/python*/site-packages`, "")
	const python = "BELFRY_HTTP=http://127.0.0.1:8420 env/bin/python " // types puts in the node's address
	r.types(python+"service.py", "^Completed 42\norder/7\nnot_found\n$")
	r.types(python+"async_service.py", `^\[0, 2, 4\]\n4\n$`)
	r.types(python+"typed_client.py", `^6 3 \['Completed'\]\n$`)

	with := func(name string, tools []string, command, want string) {
		t.Run(name, func(t *testing.T) {
			for _, tool := range tools {
				if _, err := exec.LookPath(tool); err != nil {
					cluster.Missing(t, err)
				}
			}
			(&manualReader{t: t, p: r.p, dir: r.dir}).types(command, want)
		})
	}
	install := regexp.MustCompile("(?m)^pip install .*").FindString(manual) + " --no-index --target "
	with("pip installs it for pytest", []string{"pip", "pytest"}, install+"by-pip && BELFRY_HTTP=http://127.0.0.1:8420 PYTHONPATH=by-pip pytest test_campaign.py test_views.py", " 4 passed ")
	with("uv installs it", []string{"uv"}, "uv "+install+"by-uv --no-cache --python env/bin/python && cd by-uv && ../env/bin/python -c 'import valstorm.testing'", "")
	with("mypy finds the mistakes and no others", []string{"mypy"},
		"! mypy --strict --python-executable env/bin/python campaign.py views.py service.py async_service.py typed_client.py typed_tasks.py mistakes.py >found; grep error: found | cut -d: -f1,2 | xargs",
		"^mistakes.py:4 mistakes.py:5 mistakes.py:6 mistakes.py:7 mistakes.py:8 mistakes.py:9\n$")
}
