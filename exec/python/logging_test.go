package python_test

import (
	"testing"

	"github.com/belfryhq/belfry/testing/setting"
)

// logging.basicConfig works as in a script. The next run has Belfry's logging again.
func TestBasicConfigWorksAsInAScript(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r, jobFor := borrow(t), warmJobs(t)
	for range 2 {
		for _, c := range []struct{ body, result, output string }{
			{"import logging\nlogging.basicConfig(filename='a.log', format='%(message)s!', level='DEBUG')\nlogging.debug('a')\nreturn open('a.log').read()", `"a!\n"`, ""},
			{"import logging\nlogging.basicConfig(format='%(message)s!')\nlogging.info('b')", "null", "stderr|b!\n"},
			{"import logging, sys\nlog = logging.getLogger('report')\nlog.addHandler(logging.StreamHandler(sys.stdout))\nlog.info('mail sent')", "null", "stdout|mail sent\n"},
			{"import logging\nlogging.root.addHandler(logging.StreamHandler())\nlogging.getLogger('a.b').info('once')", "null", "stderr|once\n"},
			{"import io, logging\nlog = logging.getLogger('kept')\nlog.addHandler(logging.StreamHandler(io.StringIO()))\nlog.addHandler(logging.FileHandler('b.log'))\nlog.info('d')", "null", "log|INFO kept: d\n"},
			{"import logging\nlogging.debug('no')\nlogging.info('c')", "null", "log|INFO root: c\n"},
		} {
			outcome, lines := run(t, r, jobFor(c.body))
			if string(outcome.Result) != c.result || outputText(lines) != c.output {
				t.Errorf("%s: got %s and output %q, want %s and %q: %+v", c.body, outcome.Result, outputText(lines), c.result, c.output, outcome.Error)
			}
		}
	}
}
