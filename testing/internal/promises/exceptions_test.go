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
	return map[string][]exception{}
}
