package input

import (
	"strings"
	"testing"
)

// Files in common encodings are converted to UTF-8. For others the error says what to do.
func TestDecode(t *testing.T) {
	for name, c := range map[string]struct{ file, want, refused string }{
		"UTF-8":                           {file: "x = 'é€'\n", want: "x = 'é€'\n"},
		"a byte order mark":               {file: "\xef\xbb\xbfx = 'é'\n", want: "x = 'é'\n"},
		"UTF-16, as PowerShell writes it": {file: "\xff\xfe{\x00}\x00\xac\x20", want: "{}€"},
		"big-endian UTF-16":               {file: "\xfe\xff\x00{\x00}", want: "{}"},
		"Latin-1":                         {file: "# -*- coding: latin-1 -*-\nx = '\xe9'\n", want: "# -*- coding: utf-8 -*-\nx = 'é'\n"},
		"Windows-1252 that is declared as Latin-1": {file: "# coding: latin-1\n'\x80\xe9'\n", want: "# coding: utf-8\n'€é'\n"},
		"Latin-1 declared in line 2":               {file: "#!/usr/bin/python\n# vim: fileencoding=iso-8859-1\nx = '\xe9'\n", want: "#!/usr/bin/python\n# vim: fileencoding=utf-8\nx = 'é'\n"},
		"Windows-1252":                             {file: "# coding=cp1252\nx = '\x80\xe9'\n", want: "# coding=utf-8\nx = '€é'\n"},
		"a byte that Windows-1252 lacks":           {file: "# coding: latin-1\n'\x81'\n", refused: "f has bytes that are no character in its encoding (line 2)"},
		"Latin-1 before its declaration":           {file: "# Ren\xe9\n# coding: latin-1\n", want: "# René\n# coding: utf-8\n"},
		"a declaration after an empty CRLF line":   {file: "\r\n# coding: cp1252\r\n'\xe9'", want: "\r\n# coding: utf-8\r\n'é'"},
		"Latin-9":                                  {file: "# coding: iso8859_15\n'\xa4'\n", want: "# coding: utf-8\n'€'\n"},
		"UTF-8 with a declaration":                 {file: "# coding: utf-8\nx = 'é'\n", want: "# coding: utf-8\nx = 'é'\n"},
		"ASCII with any declaration":               {file: "# coding: koi8-r\nx = 1\n", want: "# coding: koi8-r\nx = 1\n"},
		"a declaration in line 3":                  {file: "x\ny\n# coding: latin-1\n'\xe9'\n", refused: "not UTF-8 (line 4)"},
		"a declaration after code":                 {file: "x = 1\n# coding: latin-1\n'\xe9'\n", refused: "not UTF-8 (line 3)"},
		"KOI8-R":                                   {file: "# coding: koi8-r\n'\xc1'\n", want: "# coding: utf-8\n'а'\n"},
		"Latin-9 by that name":                     {file: "# coding: Latin_9\n'\xa4'\n", want: "# coding: utf-8\n'€'\n"},
		"UTF-8 as Emacs declares it":               {file: "# coding: UTF-8-unix\n'é'\n", want: "# coding: UTF-8-unix\n'é'\n"},
		"a mark against the declaration":           {file: "\ufeff# coding: cp1252\n'é'\n", want: "# coding: cp1252\n'é'\n"},
		"U+FFFD in UTF-8":                          {file: "\ufeff'\ufffd'", want: "'\ufffd'"},
		"an empty file":                            {},
		"an unknown encoding":                      {file: "# coding: cp437\n'\xc1'\n", refused: "f cannot be read as cp437: correct its coding line"},
		"UTF-8 that is declared as ASCII":          {file: "# coding: ascii\n'é'\n", refused: "f cannot be read as ascii"},
		"UTF-8 that is declared as UTF-16":         {file: "# coding: utf-16\n'é'\n", refused: "f cannot be read as utf-16"},
		"Latin-1 after the mark of UTF-8":          {file: "\ufeffa\nRen\xe9\n", refused: "f is not UTF-8 (line 2)"},
		"Latin-1 late in a long file":              {file: strings.Repeat("é\n", 9000) + "\xe9\n", refused: "f is not UTF-8 (line 9001)"},
		"JSON in Latin-1":                          {file: "[\n{\"to\": \"Ren\xe9\"}]", refused: "f is not UTF-8 (line 2): save it as UTF-8$"},
		"Latin-1 without a declaration":            {file: "a\n{\"to\": \"Ren\xe9\"}", refused: "f is not UTF-8 (line 2): save it as UTF-8, or name its encoding in the first line: # coding: cp1252"},
		"UTF-16 without a byte order mark":         {file: "{\x00}\x00", refused: "UTF-16 without a byte order mark: save it as UTF-8"},
		"big-endian UTF-16 without one":            {file: "\x00{\x00}", refused: "f has a NUL byte (line 1)"},
		"UTF-32":                                   {file: "\xff\xfe\x00\x00{\x00\x00\x00", refused: "UTF-32"},
		"half a character":                         {file: "\xff\xfe{", refused: "no character in its encoding (line 1)"},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := Decode("f", []byte(c.file))
			if c.refused != "" {
				if err == nil || !strings.Contains(err.Error()+"$", c.refused) {
					t.Errorf("got %q, %v, want the error %q", got, err, c.refused)
				}
				return
			}
			if err != nil || string(got) != c.want {
				t.Errorf("got %q, %v, want %q", got, err, c.want)
			}
		})
	}
}
