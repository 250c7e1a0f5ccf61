package projection

import "testing"

func TestStepsAreFoundInTheTextOfAFunction(t *testing.T) {
	for code, want := range map[string]bool{
		"import valstorm\nvalstorm.step('a', f)":                 true,
		"import valstorm as v\nx = [v.wait_for('yes')]":          true,
		"from valstorm import run, sleep as pause":               true,
		"from valstorm import (\n    run,\n    call_each,\n)":    true,
		"from valstorm import run, \\\n    call":                 true,
		"import valstorm\nprint('#', valstorm.now())":            true,
		"import valstorm as v\nawait v.aio.step('a', f)":         true,
		"from valstorm import aio":                               true,
		"from valstorm.aio import step":                          true,
		"import time, valstorm\ntime.sleep(valstorm.run.count)":  false,
		"from valstorm import schedule\nfrom time import sleep":  false,
		"from valstorm import *\nfrom time import *\nsleep(1)":   false,
		"from valstorm import (\n    run,  # call it later\n)":   false,
		"import valstorm\n# don't use valstorm.sleep here yet":   false,
		"from valstorm.models import User\nself.valstorm.call()": false,
		"from valstorm import schedule; step = 1":                false,
		"import valstorm\nx = '#'; valstorm.now() # a":           true,
		"import valstorm\nx = '#' # valstorm.now()":              false,
		"import valstorm\n\t# valstorm.step('a', f)":             false,
		"import myvalstorm as v\nv.now()":                        false,
		"import valstorm, valstorm as v\nv.now()":                true,
	} {
		if got := usesSteps(code); got != want {
			t.Errorf("%q uses steps: %t, want %t", code, got, want)
		}
	}
}
