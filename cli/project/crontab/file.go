package crontab

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/node/api"
)

const (
	settings = `# on_executor_loss = "fail"  # cron never repeats a command
# timeout = "24h"  # cron has no limits: lower these to what the command needs
# memory_limit = "1024GiB"
# process_limit = 4096
# file_limit = 1024
`
	trigger = `#
# [[tool.belfry.trigger]]
# name = %q
# cron_schedule = %q
# time_zone = %q
# active = false  # set it to true when the line is out of the crontab
# catch_up = "none"
# overlap = "skip"  # cron would start a second run beside a slow one: that is "allow"
`
	body = `# ///
%s
import os
import subprocess


def execute(current_user: object, **kwargs: object) -> None:
    command = %s
    variables = {
%s    }

    # As in cron, relative paths begin at HOME. If the command may not enter it, they must fail.
    directory = variables["HOME"]
    if not os.path.isdir(directory + "/."):
        directory = "no-access-to-HOME"
        os.makedirs(directory, mode=0o100, exist_ok=True)

    subprocess.run(
        [variables["SHELL"], "-c", command],
        input=%s.encode(),
        env={**os.environ, **variables},
        cwd=directory,
        check=True,
    )
`
)

var originComment = regexp.MustCompile(`# Imported from a crontab \(\w+\)\.`)

// origin is the comment by which a later import recognizes the file of a line, also after edits.
func (l line) origin() string {
	variables := maps.Clone(l.variables)
	delete(variables, "TZ")                                                                                                                                  // it follows from the machine
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q %q %q", l.Schedule, strings.TrimSpace(l.command.String()), strings.TrimSpace(l.input.String()), variables)) // without the secrets
	return fmt.Sprintf("# Imported from a crontab (%x).", sum[:4])
}

// withHome returns the variables as cron sets them. The run's own HOME would vanish with the files that a command writes there.
func (l line) withHome() map[string]text {
	variables := map[string]text{"HOME": plain(l.home)}
	maps.Copy(variables, l.variables)
	return variables
}

// code is the file of a line. The block's strings have only printable characters and joiners, for which Go's quoting is TOML's.
func (l line) code() (string, error) {
	var variables, b strings.Builder
	all := slices.Concat(l.command, l.input)
	values := l.withHome()
	for _, name := range slices.Sorted(maps.Keys(values)) {
		fmt.Fprintf(&variables, "        %q: %s,\n", name, values[name].python())
		all = append(all, values[name]...)
	}
	var env []string
	for _, p := range all {
		if p.secret {
			env = append(env, strconv.Quote(p.variable))
		}
	}
	if len(env) > api.EnvEntriesMax {
		return "", fmt.Errorf("the command would get %d likely passwords, more than %d: move some into a script", len(env), api.EnvEntriesMax)
	}
	b.WriteString("# /// script\n# [tool.belfry]\n")
	if l.description != "" {
		fmt.Fprintf(&b, "# description = %q\n", l.description)
	}
	if len(env) > 0 {
		fmt.Fprintf(&b, "# env = [%s]  # store the values with belfry secret set\n", strings.Join(env, ", "))
	}
	b.WriteString(settings)
	if l.Schedule != "" {
		fmt.Fprintf(&b, trigger, l.name, l.Schedule, l.Zone)
		if l.jitter != "" {
			fmt.Fprintf(&b, "# jitter = %q\n", l.jitter)
		}
	}
	input := l.input.python()
	if len(l.input) > 1 {
		input = "(" + input + ")"
	}

	command := l.command.python()
	if endsInBackground(l.command.String()) {
		command += ` + "\nwait $!"  # the run lasts until the command has ended`
	}

	fmt.Fprintf(&b, body, "\n"+l.origin(), command, &variables, input)
	return b.String(), nil
}

// python writes a text as an expression of one line. Python knows all escapes of Go.
func (t text) python() string {
	var terms []string
	for _, p := range t {
		switch quoted := strconv.Quote(p.literal); {
		case p.secret:
			terms = append(terms, fmt.Sprintf("os.environ[%q]", p.variable))
		case strings.Contains(p.literal, `"`) && !strings.Contains(p.literal, "'"):
			terms = append(terms, "'"+strings.ReplaceAll(quoted[1:len(quoted)-1], `\"`, `"`)+"'")
		case p.literal != "":
			terms = append(terms, quoted)
		}
	}
	return cmp.Or(strings.Join(terms, " + "), `""`)
}
