package libraries_test

import "testing"

// The cases are in testdata/celery_way_back/checks.py. They also compare celery inspect with that of a real worker.
func TestQueuedTasksMoveBackToCelery(t *testing.T) {
	forEachCelery(t, func(t *testing.T, python string) {
		a := newCeleryApp(t, python, "testdata/celery_way_back")
		redis := startRedis(t)
		a.env = append(a.env, "REDIS="+redis, "CELERY_RESULT_BACKEND="+redis)
		a.start("--slots", "1")
		a.apply()

		a.types("python3 -m unittest --failfast checks.Connection checks.Messages checks.Live")
		a.types("belfry audit verify")
	})
}
