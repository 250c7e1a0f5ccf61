package promises_test

// exception corrects one expectation of the last release. The rest of its test still runs.
// An exception is stale, and fails, if the test also passes without it.
type exception struct {
	test        string // that fails without the exception, such as "TestTheExamplesOfTheGuides/limits"
	file        string // of the release, such as "node/manual/limits.md"
	old, new    string // a text that the file has once, and its replacement
	wrongResult string // what the release did, and why that was wrong
}

// exceptions returns the exceptions by the name of their suite. Each release begins with none.
func exceptions() map[string][]exception {
	return map[string][]exception{
		"effects": {{
			test:        "TestARunNeverCompletesWithTwoOrdersOfItsThreads",
			file:        "testing/internal/effects/finished_work_test.go",
			old:         `[]string{"argument", "closure", "call"}`,
			new:         `[]string{}`,
			wrongResult: "A guess about races failed these runs, and harmless ones that had run on 0.4.0. They now get a warning.",
		}},
		"libraries": {{
			test:        "TestTheSDKWorksWithNumpyPydanticAndDjango",
			file:        "exec/python/shim/tests/with_libraries.py",
			old:         "numpy.array([numpy.nan]), ",
			new:         "",
			wrongResult: "A result with NaN failed a run whose work was done. It now completes with null and a warning.",
		}},
		"guides": {{
			test:        "TestTheManualOfTheWheel/mypy_finds_the_mistakes_and_no_others",
			file:        "testing/cluster/testdata/typed_client.py",
			old:         "cancel_many(key=None)  # type: ignore[arg-type]",
			new:         "cancel_many(key=None)",
			wrongResult: "The client's types refused None for a filter, although 0.4.0 took it as not given.",
		}},
	}
}
