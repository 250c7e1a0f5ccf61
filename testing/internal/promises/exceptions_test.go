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
	const rules = "testing/cluster/rules_manual_test.go"
	return map[string][]exception{
		"guides": {{
			test:        "TestTheManualOfRules",
			file:        rules,
			old:         `--function "follow up" 2>&1 --key `,
			new:         `--function "follow up" --again add 2>&1 --key `,
			wrongResult: "A rule with a key and no delay replaced waiting items unasked, and so dropped their messages.",
		}, {
			test:        "TestTheManualOfNotifications",
			file:        rules,
			old:         "belfry run retry --key backup --wait",
			new:         "belfry run retry --key backup --repeat --wait",
			wrongResult: "A plain rerun repeated the work of a completed run.",
		}, {
			test:        "TestTheManualOfTheWheel/mypy_finds_the_mistakes_and_no_others",
			file:        "testing/cluster/testdata/typed_client.py",
			old:         `belfry.item.create(function="triple")  # type: ignore[call-arg]`,
			new:         `belfry.item.create(function="triple")`,
			wrongResult: "The types reported an item with only its function as a mistake. That request is valid now.",
		}},
	}
}
