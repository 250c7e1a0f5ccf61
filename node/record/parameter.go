package record

import (
	"regexp"
	"strings"

	"github.com/belfryhq/belfry/node/api"
)

var (
	// executeHead matches the definition of execute at the top level. Its group is a decorator before it, with its further lines.
	executeHead = regexp.MustCompile(`(?m)(^@.*\n(?:(?:[\s)#].*)?\n)*)?^(?:async +)?def +execute *\(`)
	// pythonToken matches a comment, a text, the head of a lambda, a name or a single character.
	pythonToken = regexp.MustCompile(`(?s)#[^\n]*|""".*?"""|'''.*?'''|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|lambda\b[^:]*:|[\pL\pN_]+|[^\s\\]`)
)

// headBytesMax bounds the text that is read before and after the name execute, as a list reads it for each function.
const headBytesMax = 4 << 10

// Parameters reads those of execute from the text of the code, so it knows them for the functions of all releases. It
// returns nil if the text does not tell, as for a decorated or an imported function.
func Parameters(code string) (all []api.Parameter) {
	at := max(strings.LastIndex(code, "\ndef execute("), strings.LastIndex(code, "\nasync def execute("), 0)
	from := max(0, at-headBytesMax/8)
	code = strings.TrimPrefix(code[from:min(len(code), at+headBytesMax)], "\ufeff")
	heads := executeHead.FindAllStringSubmatchIndex(code[:min(len(code), at-from+len("\nasync def execute("))], -1)
	if heads == nil || heads[len(heads)-1][2] >= 0 {
		return nil
	}
	rest, depth, begins, named := code[heads[len(heads)-1][1]:], 0, false, false // current_user comes first, and is left out
	for span := pythonToken.FindStringIndex(rest); span != nil; span = pythonToken.FindStringIndex(rest) {
		token := rest[span[0]:span[1]]
		switch rest = rest[span[1]:]; {
		case token[0] == '#':
		case token == ")" && depth == 0:
			return all
		case strings.Contains("([{", token):
			depth++
		case strings.Contains(")]}", token):
			depth--
		case depth > 0:
		case token == ",":
			begins, named = true, false
		case begins:
			if begins, named = false, token != "*" && token != "/"; named {
				all = append(all, api.Parameter{Name: strings.Clone(token), Required: true})
			}
		case token == "=" && named:
			all[len(all)-1].Required = false
		}
	}
	return nil
}
