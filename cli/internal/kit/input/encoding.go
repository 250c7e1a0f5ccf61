package input

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// ErrNotUTF8 says that a file is not UTF-8, and that nothing names another encoding.
var ErrNotUTF8 = errors.New("not UTF-8")

var (
	// codingComment is the comment in line 1 or 2 with which a Python file names its encoding.
	codingComment = regexp.MustCompile(`\A(?:[ \t\f\r]*(?:#[^\n]*)?\n)?[ \t\f]*#[^\n]*?coding[:=][ \t]*([-\w.]+)`)
	// latinPrefix begins Python's names latin-1 and latin9, which htmlindex knows as l1 and l9.
	latinPrefix = regexp.MustCompile(`^latin-?`)
)

// Encoding returns the encoding that a user names, or nil if it is unknown. Latin-1 is Windows-1252, as in browsers.
func Encoding(name string) encoding.Encoding {
	name = strings.ReplaceAll(strings.ToLower(name), "_", "-")
	if strings.HasPrefix(name, "utf-8") { // also Python's utf-8-sig, and utf-8-unix of Emacs
		return unicode.UTF8
	}

	found, _ := htmlindex.Get(latinPrefix.ReplaceAllString(name, "l")) // nil after an error
	return found
}

// Decode converts a file to UTF-8. Its byte order mark or its coding line may name another encoding. A coding line
// then becomes that of UTF-8, so that Python reads the result correctly.
func Decode(path string, content []byte) ([]byte, error) {
	name := "utf-8"
	if line := codingComment.FindSubmatch(content); line != nil && slices.Max(content) >= utf8.RuneSelf {
		name = string(line[1])
	}

	from := Encoding(name)
	if from == nil || strings.HasSuffix(strings.ToLower(name), "ascii") { // htmlindex takes ASCII for Windows-1252
		return nil, errCodingLine(path, name)
	}

	text, err := DecodeAs(path, content, from)
	if errors.Is(err, ErrNotUTF8) && !IsJSON(content) { // JSON has no comments
		return nil, fmt.Errorf("%w, or name its encoding in the first line: # coding: cp1252 for files of Excel and Windows", err)
	}
	if err != nil || from == unicode.UTF8 {
		return text, err
	}

	at := codingComment.FindSubmatchIndex(text)
	if at == nil { // it names UTF-16, but is not in UTF-16 itself
		return nil, errCodingLine(path, name)
	}
	return slices.Replace(text, at[2], at[3], []byte("utf-8")...), nil
}

func errCodingLine(path, name string) error {
	return fmt.Errorf("%s cannot be read as %s: correct its coding line, or remove that line and save it as UTF-8", path, name)
}

// DecodeAs converts a file from an encoding to UTF-8. A byte order mark overrides the encoding, and is dropped.
// An error quotes no part of the file.
func DecodeAs(path string, content []byte, from encoding.Encoding) ([]byte, error) {
	if from == unicode.UTF8 {
		from = encoding.Nop // its decoder would replace bad bytes
	}

	// The validator comes last, since BOMOverride passes on all bytes after the mark of UTF-8.
	text, _, err := transform.Bytes(transform.Chain(unicode.BOMOverride(from.NewDecoder()), encoding.UTF8Validator), content)
	lineAt := func(offset int) int { return 1 + bytes.Count(text[:offset], []byte("\n")) }

	if at := bytes.IndexByte(text, 0); at >= 0 {
		return nil, fmt.Errorf("%s has a NUL byte (line %d), like a binary file, UTF-32, or UTF-16 without a byte order mark: save it as UTF-8", path, lineAt(at))
	}
	if err != nil {
		return nil, fmt.Errorf("%s is %w (line %d): save it as UTF-8", path, ErrNotUTF8, lineAt(len(text)))
	}

	// Decoders report no error, but put U+FFFD in the place of bad bytes.
	isConverted := !bytes.HasSuffix(content, text)
	if at := bytes.IndexRune(text, utf8.RuneError); at >= 0 && isConverted {
		return nil, fmt.Errorf("%s has bytes that are no character in its encoding (line %d): name the right encoding, or save it as UTF-8", path, lineAt(at))
	}
	return text, nil
}
