package libraries_test

import (
	"strings"
	"testing"
)

// The cases are in testdata/celery_messages. They share one node and one Python process.
func TestCeleryMessagesRunAsOnCelery(t *testing.T) {
	forEachCelery(t, func(t *testing.T, python string) {
		a := newCeleryApp(t, python, "testdata/celery_messages")
		a.env = append(a.env, "CELERY_RESULT_BACKEND="+startRedis(t))
		a.start("--slots", "1", "--pool", "*")
		a.apply()

		a.python(`import unittest; unittest.main(None, argv=["cases", "test_sending", "test_running", "test_large", "test_soft_limit"])`)

		a.stop()
		signals := strings.Join(strings.Fields(read(t, a.path("signals.txt"))), " ")
		want := "celeryd_init worker_init after_setup_logger after_setup_task_logger celeryd_after_setup worker_ready " +
			"worker_process_init worker_process_shutdown worker_shutting_down worker_shutdown"
		if signals != want {
			t.Errorf("the application has received\n%s\nwant\n%s", signals, want)
		}
	})
}
