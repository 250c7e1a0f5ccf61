package cmdkit

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/kit/input"
)

// CompleteFlag is the last word of a line that a shell wants to complete. All programs with
// urfave use this name.
const CompleteFlag = "--generate-bash-completion"

// argumentCompletions has the Completions of each command. The app keeps it in its Metadata, under completionsKey.
type argumentCompletions map[*cli.Command][]string

const completionsKey = "completions"

// completionWords returns the words of a line that a shell wants to complete.
func completionWords(args []string) (words []string, ok bool) {
	if last := len(args) - 1; last > 0 && args[last] == CompleteFlag {
		return args[1:last], true
	}
	return nil, false
}

// complete lists the words that may follow: flags if the last word begins with -, else commands or the first argument.
// The scripts end with an empty word unless the cursor is on a flag. That tells "--file" from "--file ".
func complete(app *cli.App, words []string) []string {
	p := position{app: app, commands: app.Commands, flags: app.Flags, name: app.Name}
	last := len(words) - 1
	hasArgument := false
	for i := 0; i < len(words); i++ {
		switch word := words[i]; {
		case i == last && word == "":
		case i == last && strings.HasPrefix(word, "-"):
			return flagNames(slices.Concat(p.flags, app.Flags))
		case isFlag(word):
			flag, _, err := p.flag(word)
			if err != nil || !TakesValue(flag) || strings.Contains(word, "=") {
				continue
			}

			i++
			if i == last && words[i] == "" {
				return nil // the shell offers files for the value
			}
		case len(p.commands) == 0:
			hasArgument = true
		default:
			_ = p.descend(word) // an unknown command is skipped
		}
	}

	if hasArgument {
		return nil
	}

	completions, _ := app.Metadata[completionsKey].(argumentCompletions)
	names := slices.Clone(completions[p.current])
	for _, c := range p.commands {
		names = append(names, c.Name)
	}
	return names
}

func flagNames(flags []cli.Flag) []string {
	var names []string
	seen := map[string]bool{}
	for _, flag := range append(flags, cli.HelpFlag) {
		if documented, ok := flag.(cli.VisibleFlag); ok && !documented.IsVisible() {
			continue
		}

		if name := flag.Names()[0]; !seen[name] {
			seen[name] = true
			names = append(names, "--"+name)
		}
	}
	return names
}

// Completion is belfry completion.
func Completion() Command {
	scripts := map[string]string{"bash": bashCompletion, "zsh": zshCompletion, "fish": fishCompletion}
	return Command{
		Name: "completion", Usage: "print the script that lets a shell complete commands and flags",
		Argument:    "bash|zsh|fish",
		Completions: slices.Sorted(maps.Keys(scripts)),
		Example:     `source <(belfry completion bash)`,
		Run: func(_ context.Context, s *Session) error {
			script, ok := scripts[s.Arg()]
			if !ok {
				return input.Usagef("there is no completion for %q: use bash, zsh or fish", s.Arg())
			}
			return s.Term.Print(script)
		},
	}
}

const (
	bashCompletion = `_belfry() {
  local cur="${COMP_WORDS[COMP_CWORD]}" line=("${COMP_WORDS[@]:1:COMP_CWORD-1}")
  [[ "$cur" == -* ]] && line+=("$cur") || line+=("")
  COMPREPLY=($(compgen -W "$(belfry "${line[@]}" --generate-bash-completion 2>/dev/null)" -- "$cur"))
}
complete -o bashdefault -o default -F _belfry belfry
`
	zshCompletion = `#compdef belfry
_belfry() {
  local -a line options
  line=(${words[2,CURRENT-1]})
  [[ "${words[CURRENT]}" == -* ]] && line+=("${words[CURRENT]}") || line+=("")
  options=(${(f)"$(belfry "${line[@]}" --generate-bash-completion 2>/dev/null)"})
  if (( ${#options} )); then compadd -a options; else _files; fi
}
compdef _belfry belfry
`
	fishCompletion = `function __belfry_complete
  set -l line (commandline -opc)
  if string match -q -- '-*' (commandline -ct)
    set -a line (commandline -ct)
  else
    set -a line ''
  end
  belfry $line[2..] --generate-bash-completion 2>/dev/null
end
complete -c belfry -a '(__belfry_complete)'
`
)
