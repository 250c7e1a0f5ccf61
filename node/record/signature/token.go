package signature

import (
	"strings"
	"unicode/utf8"
)

// nestingMax bounds the f-strings within f-strings, and the annotations within annotations, that are read.
const nestingMax = 20

// token is a name, a number, a string or a single other character. The expressions of an f-string follow it as tokens.
type token struct {
	text  string
	at    int // in the code
	depth int // of the brackets around it
}

// line is a logical line of Python. It has at least one token.
type line struct {
	indent int
	tokens tokens
}

// scanner splits Python into lines. It accepts any text, since a draft may not compile.
type scanner struct {
	code    string
	at      int
	depth   int
	nesting int
	tokens  tokens
}

// next returns the next line. The following call overwrites its tokens.
func (s *scanner) next() (_ line, found bool) {
	s.tokens = s.tokens[:0]
	for s.at < len(s.code) && (s.code[s.at] != '\n' || s.depth > 0 || len(s.tokens) == 0) {
		s.advance()
	}
	if len(s.tokens) == 0 {
		return line{}, false
	}

	first := s.tokens[0].at
	return line{indent: first - strings.LastIndexByte(s.code[:first], '\n') - 1, tokens: s.tokens}, true
}

// advance reads one token, or skips a space or a comment.
func (s *scanner) advance() {
	from := s.at
	rest := s.code[from:]

	switch c := rest[0]; {
	case c == '#':
		comment, _, _ := strings.Cut(rest, "\n")
		s.at += len(comment)
	case c == '\\':
		s.at = len(s.code) - len(strings.TrimLeft(rest[1:], "\r\n"))
	case c <= ' ':
		s.at++
	case isQuote(c), isWord(c):
		s.readWord()
	default:
		s.at++
		if c == ')' || c == ']' || c == '}' {
			s.depth = max(0, s.depth-1)
		}
		s.add(from)
		if c == '(' || c == '[' || c == '{' {
			s.depth++
		}
	}
}

func (s *scanner) add(from int) {
	s.tokens = append(s.tokens, token{text: s.code[from:s.at], at: from, depth: s.depth})
}

// readWord reads a name, a number, or a string with its prefix.
func (s *scanner) readWord() {
	from := s.at
	for s.at < len(s.code) && isWord(s.code[s.at]) {
		s.at++
	}

	word := s.code[from:s.at]
	place := len(s.tokens)
	s.add(from)

	if s.at < len(s.code) && isQuote(s.code[s.at]) && strings.Trim(word, "rRbBuUfF") == "" {
		s.skipString(strings.ContainsAny(word, "fF") && s.nesting < nestingMax)
		s.tokens[place].text = s.code[from:s.at]
	}
}

func (s *scanner) skipString(formatted bool) {
	quote := strings.Repeat(s.code[s.at:s.at+1], 3)
	if !strings.HasPrefix(s.code[s.at:], quote) {
		quote = quote[:1]
	}
	s.at += len(quote)

	for s.at < len(s.code) {
		switch rest := s.code[s.at:]; {
		case strings.HasPrefix(rest, quote):
			s.at += len(quote)
			return
		case rest[0] == '\\', strings.HasPrefix(rest, "{{"):
			s.at += min(2, len(rest))
		case rest[0] == '{' && formatted:
			s.at++
			s.readReplacement()
		default:
			s.at++
		}
	}
}

// readReplacement reads an expression in an f-string, up to its format.
func (s *scanner) readReplacement() {
	outside := s.depth
	s.depth++
	s.nesting++

	for s.at < len(s.code) && (s.depth > outside+1 || s.code[s.at] != '}' && s.code[s.at] != ':') {
		s.advance()
	}

	s.depth = outside
	s.nesting--
}

func isQuote(c byte) bool { return c == '"' || c == '\'' }

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

func isWord(c byte) bool {
	return c == '_' || isDigit(c) || 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' || c >= utf8.RuneSelf
}

// tokens is a part of a line.
type tokens []token

// text is "" beyond both ends.
func (ts tokens) text(n int) string {
	if n < 0 || n >= len(ts) {
		return ""
	}
	return ts[n].text
}

// inside returns the tokens between the bracket at n and its partner.
func (ts tokens) inside(n int) (_ tokens, closed bool) {
	for end := n + 1; end < len(ts); end++ {
		if ts[end].depth <= ts[n].depth {
			return ts[n+1 : end], true
		}
	}
	return nil, false
}

// cut splits at the first separator that is outside of brackets and of the parameters of a lambda.
func (ts tokens) cut(separator string) (before, after tokens) {
	inLambda := false
	for n, t := range ts {
		switch {
		case t.depth > ts[0].depth:
		case inLambda:
			inLambda = t.text != ":"
		case t.text == separator:
			return ts[:n], ts[n+1:]
		default:
			inLambda = t.text == "lambda"
		}
	}
	return ts, nil
}

func (ts tokens) split(separator string) (parts []tokens) {
	for len(ts) > 0 {
		var part tokens
		part, ts = ts.cut(separator)
		parts = append(parts, part)
	}
	return parts
}

// source returns the tokens as the code has them.
func (ts tokens) source(code string) string {
	if len(ts) == 0 {
		return ""
	}

	end := 0
	for _, t := range ts { // an f-string ends after its expressions
		end = max(end, t.at+len(t.text))
	}
	return code[ts[0].at:end]
}

// plainString returns the value of a single string without a prefix and escapes; else "".
func (ts tokens) plainString() string {
	text := ts.text(0)
	if len(ts) != 1 || !isQuote(text[0]) || strings.Contains(text, `\`) {
		return ""
	}
	return strings.Clone(strings.Trim(text, text[:1]))
}
