package traceback_test

import (
	"testing"

	"github.com/belfryhq/belfry/projection/internal/traceback"
)

func TestThePlaceIsTheLastFrameOfOwnCode(t *testing.T) {
	const main = "Traceback (most recent call last):\n  File \"<function f v3>\", line 2, in execute\n    load()\n    ~~~~^^\n"

	for _, c := range []struct{ name, errorType, text, want, code string }{
		{"no traceback", "KeyError", "", "", ""},
		{"the main file", "KeyError", main + "KeyError: 1", "line 2, in execute", "load()"},
		{"a library", "KeyError", main + "  File \"/lib/json.py\", line 9, in load\n    x\n", "line 2, in execute", "load()"},
		{"a compiled library", "KeyError", main + "  File \"index.pyx\", line 9, in get_loc\n", "line 2, in execute", "load()"},
		{"another file", "KeyError", main + "  File \"lib/crm.py\", line 7, in load\n    x\n", "lib/crm.py, line 7, in load", "x"},
		{"a frame without code", "KeyError", main + "  File \"a.py\", line 7, in load\nKeyError: 1", "a.py, line 7, in load", ""},
		{"a group", "ExceptionGroup", "  |   File \"a.py\", line 7, in load\n  |     x\n", "a.py, line 7, in load", "x"},
		{"a cut frame", "KeyError", main + "  File \"a.py", "line 2, in execute", "load()"},
		{"a timeout", "Timeout", main, "", ""},
	} {
		got := traceback.PlaceOf(c.errorType, c.text, "")
		if got.String() != c.want || got.Code != c.code {
			t.Errorf("%s: got %q with the code %q, want %q with %q", c.name, got, got.Code, c.want, c.code)
		}
	}
}

func TestThePlaceOfATaskIsTheFrameThatItsWorkerHasRecorded(t *testing.T) {
	const recorded = "shop/utils.py, line 7, in load"
	const own = "  File \"/srv/42/shop/utils.py\", line 7, in load\n    get(url)\n"

	for _, c := range []struct{ name, errorType, text, recorded, want, code string }{
		{"a checkout", "KeyError", own, recorded, recorded, "get(url)"},
		{"a library with the same file", "KeyError", own + "  File \"/lib/webshop/utils.py\", line 7, in load\n    x\n", recorded, recorded, "get(url)"},
		{"a frame that was cut", "KeyError", "", recorded, recorded, ""},
		{"a timeout", "Timeout", own, recorded, "", ""},
		{"Celery's soft time limit", "SoftTimeLimitExceeded", own, recorded, "", ""},
		{"a worker of 0.6.0", "KeyError", own, "", "", ""},
		{"a forged place", "KeyError", own + "KeyError\n    x\n", "anything", "", ""},
	} {
		got := traceback.PlaceOf(c.errorType, c.text, c.recorded)
		if got.String() != c.want || got.Code != c.code {
			t.Errorf("%s: got %q with the code %q, want %q with %q", c.name, got, got.Code, c.want, c.code)
		}
	}
}
