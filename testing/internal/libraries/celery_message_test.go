package libraries_test

import "testing"

// The cases are in testdata/celery_messages. They share one node and one Python process.
func TestCeleryMessagesRunAsOnCelery(t *testing.T) {
	forEachCelery(t, func(t *testing.T, python string) {
		a := newCeleryApp(t, python, "testdata/celery_messages")
		a.env = append(a.env, "CELERY_RESULT_BACKEND="+startRedis(t))
		a.start("--slots", "1", "--pool", "*")
		a.apply()

		a.python(`import unittest; unittest.main(None, argv=["cases", "test_sending", "test_running", "test_large", "test_batches", "test_soft_limit", "test_confidential", "test_repr"])`)
	})
}
