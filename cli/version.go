package cli

import (
	"regexp"
	"runtime/debug"
)

// commit is the commit of the sources and its date, such as "1c2c33a.2026-12-21". The linker sets it: see the Makefile.
var commit string

// version returns the semantic version of this program, with the commit of its sources if that is known.
func version() string {
	const release = "0.8.0-dev"
	if from := builtFrom(); from != "" {
		return release + "+" + from
	}
	return release
}

// installed matches the version that go install gives a commit: v0.0.0-20261221134500-1c2c33a0f1e2.
var installed = regexp.MustCompile(`[-.](\d{4})(\d\d)(\d\d)\d{6}-([0-9a-f]{7})[0-9a-f]{5}$`)

// builtFrom returns commit or, if the linker did not set it, the same from what Go has noted in the program.
func builtFrom() string {
	info, ok := debug.ReadBuildInfo()
	if commit != "" || !ok {
		return commit
	}
	if found := installed.FindStringSubmatch(info.Main.Version); found != nil {
		return found[4] + "." + found[1] + "-" + found[2] + "-" + found[3]
	}
	noted := make(map[string]string)
	for _, s := range info.Settings {
		noted[s.Key] = s.Value
	}
	revision, date := noted["vcs.revision"], noted["vcs.time"]
	if len(revision) < 7 || len(date) < len("2026-12-21") {
		return ""
	}
	from := revision[:7] + "." + date[:len("2026-12-21")]
	if noted["vcs.modified"] == "true" {
		from += ".modified"
	}
	return from
}
