package libraries_test

import (
	"strings"
	"testing"
)

// The cases are in checks.py, families.py and statuses.py of testdata/celery_ends.
func TestEachEndOfATaskReachesItsCaller(t *testing.T) {
	forEachCelery(t, func(t *testing.T, python string) {
		t.Run("Redis", func(t *testing.T) {
			a := playEnds(t, python, startRedis(t))

			a.types("CELERY_RESULT_BACKEND= python3 -m unittest checks.WithoutBackend")
			for command, want := range map[string]string{"status": "1 node online", "inspect ping": "pong"} {
				if got := a.types("python3 -m celery -A shop " + command); !strings.Contains(got, want) {
					t.Errorf("celery %s prints %q, want %q", command, got, want)
				}
			}
		})
		t.Run("database", func(t *testing.T) {
			playEnds(t, python, "db+sqlite:///results.db?timeout=120")
		})
	})
}

func playEnds(t *testing.T, python, backend string) *celeryApp {
	t.Helper()
	t.Parallel()
	a := newCeleryApp(t, python, "testdata/celery_ends")
	a.env = append(a.env, "CELERY_RESULT_BACKEND="+backend)
	a.start("--slots", "3")
	a.apply()

	a.types("python3 -m unittest --failfast statuses checks.Ends checks.Control families checks.BeforeKill")
	a.kill()
	a.start("--slots", "3")
	a.types("python3 -m unittest --failfast checks.AfterKill")

	a.types("belfry audit verify")
	return a
}
