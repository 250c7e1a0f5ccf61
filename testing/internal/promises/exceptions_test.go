package promises_test

// exception corrects one expectation of the last release. The rest of its test still runs.
// An exception is stale, and fails, if the test also passes without it.
type exception struct {
	test        string // that fails without the exception, such as "TestTheExamplesOfTheGuides/limits"
	file        string // of the release, such as "node/manual/limits.md"
	old, new    string // a text that the file has once, and its replacement
	wrongResult string // what the release did, and why that was wrong
}

const withoutTheTestOfTheScope = `
def load_tests(loader, tests, pattern):
    kept = (test for suite in tests for test in suite if "test_sentry_gets_each_error" not in test.id())
    return loader.suiteClass(kept)

`

// exceptions returns the exceptions by the name of their suite. Each release begins with none.
func exceptions() map[string][]exception {
	const secrets = "testing/internal/effects/secret_result_test.go"
	const tags = "belfry.function belfry.run belfry.will_retry"
	return map[string][]exception{
		"libraries": {{
			test:        "TestSentryGetsEachFailureOfAKeptWorkerInItsOwnScope",
			file:        "testing/internal/libraries/keep_worker_test.go",
			old:         "[[1 run1] [2 run2]]",
			new:         "[[1 run1 " + tags + "] [2 run2 " + tags + "]]",
			wrongResult: "Sentry's events did not name the function and the run, or say whether a retry follows.",
		}, {
			test:        "TestTheSDKWorksWithNumpyPydanticAndDjango",
			file:        "exec/python/shim/tests/tasks_with_libraries.py",
			old:         "from valstorm._tasks.scope import run_in_scope\n",
			new:         withoutTheTestOfTheScope,
			wrongResult: "A private function opened a task's scope after its hooks, so Sentry missed their errors. The table of jobs tests the new scope.",
		}, {
			test:        "TestCeleryMessagesRunAsOnCelery",
			file:        "testing/internal/libraries/testdata/celery_messages/test_sending.py",
			old:         `["id", "headers", "properties", "positional"]`,
			new:         `["id", "app", "headers", "properties", "positional"]`,
			wrongResult: "A message did not name its application, so another one with a task of that name could run it. The envelope has one more field.",
		}, {
			test:        "TestCeleryMessagesRunAsOnCelery",
			file:        "testing/internal/libraries/testdata/celery_messages/test_sending.py",
			old:         `"after compression": {"args": [os.urandom(300_000).hex()]},`,
			new:         "",
			wrongResult: "A call raised an error for a message that Redis takes. Its large values are now stored as files.",
		}, {
			test:        "TestEachEndOfATaskReachesItsCaller",
			file:        "testing/internal/libraries/testdata/celery_ends/checks.py",
			old:         `"failure:WorkerLostError", "errback:WorkerLostError"`,
			new:         `"errback:WorkerLostError", "failure:WorkerLostError"`,
			wrongResult: "After a crash, task_failure came before the errbacks. Celery calls them first, as Belfry did after an exception.",
		}, {
			test:        "TestEachEndOfATaskReachesItsCaller",
			file:        "testing/internal/libraries/testdata/celery_ends/checks.py",
			old:         `"belfry run list", app.control.inspect().active)`,
			new:         `"belfry item list", app.control.inspect().revoked)`,
			wrongResult: "inspect active raised an error, which failed health checks. It now lists the running tasks.",
		}, {
			test:        "TestCelerysSettingsAreTranslatedOrListed",
			file:        "testing/internal/libraries/testdata/celery_describe/test_describe.py",
			old:         `application(**entry(options={"queue": "other"})),`,
			new:         `application(**entry(options={"exchange": "other", "routing_key": "other"})),`,
			wrongResult: "A beat entry with a queue ran a sender, so its schedule succeeded although its task had failed.",
		}, {
			test:        "TestApplyDeploysACeleryApplication",
			file:        "testing/internal/libraries/celery_apply_test.go",
			old:         `again := a.types("belfry apply --app shop")`,
			new:         `again := a.types("belfry apply --app shop 2>&1 | grep -v 'so the schedule runs a sender'")`,
			wrongResult: "Nothing said that the run of a schedule only sends its task. Apply now warns of each such entry.",
		}},
		"effects": {{
			test:        "TestCodeReadsTheSecretsInResultsAndPeopleDoNot",
			file:        secrets,
			old:         `n.wantError(run, "SecretInData", "the secret SITE", "belfry variable set")`,
			new:         `n.wantResult(run, "null")`,
			wrongResult: "A caller failed if it passed on a masked result, although it had completed on 0.5.0. It now gets a warning.",
		}, {
			test:        "TestRulesAndAutomationsNeverPassAMaskOn",
			file:        secrets,
			old:         `{"function": "load"},`,
			new:         `{"function": "load", "data": fields{"result": "{{ event.result.url }}"}},`,
			wrongResult: "A guess from the target's source failed a rule without data, which had run on 0.5.0. Only a rule that selects the value fails now.",
		}},
	}
}
