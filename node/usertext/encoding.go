package usertext

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
)

// ErrNotUTF8 says that a file is not UTF-8 and does not name its encoding.
var ErrNotUTF8 = errors.New("not UTF-8")

// codingLine is the comment in line 1 or 2 with which a Python file names its encoding.
var codingLine = regexp.MustCompile(`\A(?:[ \t\f\r]*(?:#[^\n]*)?\n)?[ \t\f]*#[^\n]*?coding[:=][ \t]*([-\w.]+)`)

// singleByte returns an encoding besides UTF-8 that a coding line may name, or nil. Latin-1 is read as Windows-1252, as
// in browsers. They differ only where Latin-1 has control characters.
func singleByte(name string) *charmap.Charmap {
	switch name {
	case "latin-1", "latin1", "iso-8859-1", "iso8859-1", "l1", "cp1252", "windows-1252":
		return charmap.Windows1252
	case "iso-8859-15", "iso8859-15", "latin-9", "latin9":
		return charmap.ISO8859_15
	}
	return nil
}

// ToUTF8 converts the text of a file to UTF-8, without a byte order mark. It changes a coding
// line accordingly. An unknown encoding is an error, because the text would be damaged.
func ToUTF8(path string, b []byte) ([]byte, error) {
	switch {
	case bytes.HasPrefix(b, []byte("\xef\xbb\xbf")):
		b = b[3:]
	case bytes.HasPrefix(b, []byte("PK\x03\x04")):
		return nil, fmt.Errorf("%s is a workbook or an archive, not text: save it as CSV", path)
	case bytes.HasPrefix(b, []byte("\xff\xfe\x00\x00")), bytes.HasPrefix(b, []byte("\x00\x00\xfe\xff")):
		return nil, fmt.Errorf("%s is in UTF-32: save it as UTF-8", path)
	case bytes.HasPrefix(b, []byte("\xff\xfe")):
		return decodeUTF16(path, b[2:], binary.LittleEndian)
	case bytes.HasPrefix(b, []byte("\xfe\xff")):
		return decodeUTF16(path, b[2:], binary.BigEndian)
	case len(b) > 1 && b[0] != 0 && b[1] == 0: // no text begins so in another encoding
		return decodeUTF16(path, b, binary.LittleEndian)
	case len(b) > 1 && b[0] == 0 && b[1] != 0:
		return decodeUTF16(path, b, binary.BigEndian)
	default:
		if at := codingLine.FindSubmatchIndex(b); at != nil && !isASCII(b) {
			name := strings.ReplaceAll(strings.ToLower(string(b[at[2]:at[3]])), "_", "-")
			if encoding := singleByte(name); encoding != nil {
				return slices.Concat(decodeSingleByte(b[:at[2]], encoding), []byte("utf-8"), decodeSingleByte(b[at[3]:], encoding)), nil
			}
			if !strings.HasPrefix(name, "utf-8") && name != "utf8" {
				return nil, fmt.Errorf("%s is in %s, which Belfry does not read: save it as UTF-8", path, name)
			}
		}
	}
	if !utf8.Valid(b) {
		valid := len(b) - len(bytes.TrimLeftFunc(b, func(r rune) bool { return r != utf8.RuneError }))
		advice := "save it as UTF-8"
		if !IsJSON(b) { // which has no comments
			advice += ", or name its encoding in the first line: # coding: cp1252 for files of Excel and Windows"
		}
		return nil, fmt.Errorf("%s is %w (line %d): %s", path, ErrNotUTF8, 1+bytes.Count(b[:valid], []byte("\n")), advice)
	}
	return b, nil
}

func isASCII(b []byte) bool {
	return !slices.ContainsFunc(b, func(c byte) bool { return c >= utf8.RuneSelf })
}

func decodeSingleByte(b []byte, encoding *charmap.Charmap) []byte {
	text := make([]byte, 0, len(b)+len(b)/8)
	for _, c := range b {
		r := encoding.DecodeByte(c)
		if r == utf8.RuneError { // the library would lose the control characters
			r = rune(c)
		}
		text = utf8.AppendRune(text, r)
	}
	return text
}

func decodeUTF16(path string, b []byte, order binary.ByteOrder) ([]byte, error) {
	if len(b)%2 != 0 {
		return nil, fmt.Errorf("%s begins as UTF-16 and ends within a character: save it as UTF-8", path)
	}
	units := make([]uint16, len(b)/2)
	for i := range units {
		units[i] = order.Uint16(b[2*i:])
	}
	return []byte(string(utf16.Decode(units))), nil
}

// FromWindows1252 converts a text to UTF-8.
func FromWindows1252(text string) string {
	return string(decodeSingleByte([]byte(text), charmap.Windows1252))
}
