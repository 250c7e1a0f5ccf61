package secretcmd

import (
	"context"
	"io"
	"regexp"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/api"
)

// inputBytesMax bounds standard input. UTF-16 and CRLF make it larger than the value.
const inputBytesMax = 4 * api.SecretBytesMax

var outerBlankLines = regexp.MustCompile(`^\s*\n|\n\s*$`)

type setOptions struct{ raw bool }

func setSecret() cmdkit.Command {
	var opts setOptions
	return cmdkit.Command{
		Name: "set", Usage: "store a secret, or replace its value; the value comes from standard input", Argument: "NAME", SeveralArguments: true,
		Notes: `A terminal asks for the value, and does not show it. The next run has the new value.
The final line break of a one-line value is removed. A value with several lines, such as a PEM key, keeps its line breaks as LF. A byte order mark is dropped.
No command shows a value, but an editor can read any secret through code.
The tasks of an application get no stored secrets. Give their executor a --secrets-file.`,
		Example: "belfry secret set STRIPE_KEY\nbelfry secret set DEPLOY_KEY < deploy.pem\nbelfry function update charge --env STRIPE_KEY",
		Flags:   bind.Flags{bind.Bool(&opts.raw, "raw", "store the input exactly as it is")},
		Run:     opts.run,
	}
}

func (o *setOptions) run(ctx context.Context, s *cmdkit.Session) error {
	name := s.Arg()
	switch {
	case name == "":
		return input.Usagef("set needs a NAME: see belfry secret set --help")
	case len(s.Args) > 1 || strings.Contains(name, "="):
		return input.Usagef("set takes only the NAME, because other processes can see arguments: give the value on standard input")
	}

	input, err := readInput(ctx, s)
	if err != nil {
		return err
	}
	value, err := o.valueOf(input)
	if err != nil {
		return err
	}

	return cmdkit.AskAndPrint(ctx, s, "secret", "set", api.SecretSet{Name: name, Value: value}, func(secret api.Secret) error {
		err := printSecrets(s, secret)
		if !o.raw && strings.Trim(value, " \t") != value {
			s.Term.Note("the value begins or ends with a space: set it again if that is a mistake")
		}
		noteUse(ctx, s, secret)
		return err
	})
}

func readInput(ctx context.Context, s *cmdkit.Session) ([]byte, error) {
	if s.Term.IsTerminal(s.Term.In) {
		return s.Term.AskHidden(ctx, "paste the value of "+render.Printable(s.Arg())+", then press Enter")
	}
	return input.UntilInterrupted(ctx.Done(), func() ([]byte, error) { return io.ReadAll(io.LimitReader(s.Term.In, inputBytesMax+1)) })
}

// valueOf checks the input, and removes what shells and editors add. Its errors quote no part of the input.
func (o *setOptions) valueOf(in []byte) (string, error) {
	if len(in) > inputBytesMax {
		return "", input.Usagef("the value has more than %d KiB: store only the key", api.SecretBytesMax>>10)
	}

	value := string(in)
	if !o.raw {
		text, err := input.DecodeAs("the value", in, unicode.UTF8)
		if err != nil {
			return "", input.Usagef("%v, or encode it with base64 and decode it in the function", err)
		}
		value = normalize(string(text))
	}

	switch {
	case !utf8.ValidString(value) || strings.Contains(value, "\x00"):
		return "", input.Usagef("the value is not UTF-8 text: encode it with base64, and decode it in the function")
	case strings.TrimSpace(value) == "": // such as an unset variable of the shell
		return "", input.Usagef("the value is empty, so nothing was sent: give it on standard input")
	}
	return value, nil
}

func normalize(text string) string {
	text = strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text)
	text = outerBlankLines.ReplaceAllString(text, "")

	if strings.Contains(text, "\n") {
		return text + "\n" // OpenSSH refuses a key without its last line break
	}
	return text
}

// noteUse says why a value that was just stored may have no effect.
func noteUse(ctx context.Context, s *cmdkit.Session, secret api.Secret) {
	if usersOf(secret) == "" {
		s.Term.Note("no function or webhook uses %s yet: add it to the env of a function", secret.Name)
		s.Term.Note("tasks get no stored secrets: for a task, put it in the --secrets-file of the application's executor")
		return
	}

	for _, v := range variablesInUse(ctx, s) {
		if v.Name == secret.Name {
			noteVariable(s, v)
		}
	}
}
