package search

import (
	"fmt"
	"html"
	"io"
	"regexp"
	"strings"

	"github.com/yuin/goldmark/v2/ast"
	"github.com/yuin/goldmark/v2/renderer"
)

// The syntax of a language is a pattern whose groups are named after the classes of their tokens. That is enough for
// short examples, and keeps the lexers of a highlighting library out of the program.
const (
	quotedToken  = `(?P<string>"""(?s:.*?)"""|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*')`
	commentToken = `(?:^|\s)(?P<comment>#.*)`
	numberToken  = `\b(?P<number>\d[\d_.]*)\b`

	pythonSyntax = quotedToken + `|` + commentToken + `|` + numberToken +
		`|\b(?P<keyword>and|as|assert|async|await|break|class|continue|def|del|elif|else|except|finally|for|from|global|` +
		`if|import|in|is|lambda|not|or|pass|raise|return|try|while|with|yield|False|None|True)\b`
	goAndTypeScriptSyntax = quotedToken + `|(?P<comment>//.*)|` + numberToken +
		`|\b(?P<keyword>await|const|defer|else|for|from|func|if|import|nil|package|range|return|type|var|false|true)\b`
	shellSyntax    = `(?P<string>"(?:\\.|[^"\\])*"|'[^']*')|` + commentToken + `|\s(?P<keyword>--?[a-zA-Z][\w-]*)`
	settingsSyntax = quotedToken + `|` + commentToken + `|(?m:^[ -]*(?P<keyword>\[.*\]|[a-zA-Z][\w.-]*))`
	jsonSyntax     = `(?P<keyword>"\w*"):|` + quotedToken + `|` + numberToken
)

// renderCode renders a block of code with classes for its colours. The block takes the focus, so that keys scroll it.
func renderCode(w io.Writer, source []byte, node ast.Node, entering bool, _ renderer.Context) (ast.WalkStatus, error) {
	block, isCode := node.(*ast.CodeBlock)
	if !isCode || !entering {
		return ast.WalkContinue, nil
	}

	language, _ := block.Language(source)
	code := highlight(language, block.Value.Str(source))
	_, err := fmt.Fprintf(w, "<div class=\"code\"><pre tabindex=\"0\"><code>%s</code></pre></div>\n", code)
	return ast.WalkContinue, err
}

// highlight returns code as HTML.
func highlight(language, code string) string {
	switch language {
	case "console":
		return markConsole(code)
	case "sh":
		return markTokens(shellSyntax, code)
	case "python":
		return markTokens(pythonSyntax, code)
	case "go", "ts":
		return markTokens(goAndTypeScriptSyntax, code)
	case "toml", "ini", "yaml", "nginx", "caddyfile":
		return markTokens(settingsSyntax, code)
	case "json":
		return markTokens(jsonSyntax, code)
	default:
		return html.EscapeString(code)
	}
}

func markTokens(syntax, code string) string {
	tokens := regexp.MustCompile(syntax)
	var marked strings.Builder
	done := 0

	for _, match := range tokens.FindAllStringSubmatchIndex(code, -1) {
		for group, class := range tokens.SubexpNames() {
			start := match[2*group]
			end := match[2*group+1]
			if class == "" || start < 0 {
				continue
			}

			marked.WriteString(html.EscapeString(code[done:start]))
			marked.WriteString(span(class, html.EscapeString(code[start:end])))
			done = end
		}
	}
	return marked.String() + html.EscapeString(code[done:])
}

// consoleEntry matches a command with its continued lines, or a line of output.
var consoleEntry = regexp.MustCompile(`\$ (?:.*\\\n)*.*\n?|.*\n|.+`)

// markConsole separates commands from prompts and output, so that the copy button can take the commands alone.
func markConsole(code string) string {
	return consoleEntry.ReplaceAllStringFunc(code, func(entry string) string {
		command, isCommand := strings.CutPrefix(entry, "$ ")
		if !isCommand {
			return span("output", html.EscapeString(entry))
		}
		return span("prompt", "$ ") + span("command", markTokens(shellSyntax, command))
	})
}

func span(class, content string) string { return `<span class="` + class + `">` + content + "</span>" }
