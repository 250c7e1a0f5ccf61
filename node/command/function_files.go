package command

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"unicode"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/fileset"
)

// CheckFiles refuses files that some executor could not write or import, and a version that is too large for its event.
func CheckFiles(f *eventlog.FunctionSpec) error {
	if len(f.Files) == 0 && f.Lock == "" {
		return nil
	}
	if len(f.Files) > api.FilesMax {
		return api.Errorf(api.TooLarge, "files", "the function has %d files, more than %d: include only those that it needs", len(f.Files), api.FilesMax)
	}
	standard := strings.Fields(standardModules)
	taken := map[string]string{} // files, and folders with a final slash, by their paths in lower case
	for _, file := range slices.Sorted(maps.Keys(f.Files)) {
		if err := checkPath(file, standard); err != nil {
			return err
		}
		for at, name := file, file; at != "."; at, name = path.Dir(at), path.Dir(at)+"/" {
			key := strings.ToLower(at)
			switch other := taken[key]; {
			case other == "" || other == name:
				taken[key] = name
			case strings.TrimSuffix(other, "/") == at:
				return api.Errorf(api.Invalid, "files", "%s is both a file and a folder: rename one of them", show(at))
			default:
				return api.Errorf(api.Invalid, "files", "%s and %s differ only in case, so some file systems confuse them: rename one", show(other), show(name))
			}
		}
	}
	rest, _ := json.Marshal([]any{f.Code, f.Lock}) // the request was valid UTF-8
	size := len(rest) + len(",") + len(fileset.Of(f.Files).JSON)
	field := "files"
	if len(f.Files) == 0 {
		field = "lock"
	}
	return must(size <= api.VersionBytesMax, api.TooLarge, field,
		"code, files and lock have %d bytes as JSON, more than %d: include fewer files, or move them into a package", size, api.VersionBytesMax)
}

// takeFiles gives the draft of a function the files of a request, and returns the JSON of the other fields. Files that
// are null or invalid stay in that JSON.
func takeFiles(to draft, request Body) jsontext.Value {
	f, isFunction := to.(*functionDraft)
	if !isFunction {
		return request.JSON
	}
	files := fileset.Parse(request.fields["files"])
	if files == nil {
		return request.JSON
	}

	f.Files = files.Texts
	return request.With(nil, "files").JSON
}

// Function returns a function with the fields of the update, where null gives a zero value. It checks nothing.
func (c Update) Function(old eventlog.FunctionSpec) eventlog.FunctionSpec {
	next := &functionDraft{FunctionSpec: old}
	rest := takeFiles(next, c.Fields)
	_ = eventlog.Merge(&next.FunctionSpec, rest, nil, callerValues) // the decision returns the error
	return next.FunctionSpec
}

// readTexts reads an object of texts. It refuses null, which a caller may send to remove one file, and would get an empty one.
func readTexts(d *jsontext.Decoder, to *map[string]string) error {
	var texts map[string]*string
	if err := json.UnmarshalDecode(d, &texts); err != nil || texts == nil {
		return err
	}
	*to = make(map[string]string, len(texts))
	for _, name := range slices.Sorted(maps.Keys(texts)) {
		if texts[name] == nil {
			return api.Errorf(api.Invalid, pathOf(d.StackPointer().AppendToken(name)), "%s is null: give a string, or leave it out", show(name))
		}
		(*to)[name] = *texts[name]
	}
	return nil
}

func checkPath(file string, standard []string) error {
	top, _, _ := strings.Cut(file, "/")
	module := strings.TrimSuffix(top, ".py")
	switch {
	case !fs.ValidPath(file) || file == "." || strings.ContainsAny(file, `\:`) || strings.ContainsFunc(file, unicode.IsControl):
		return api.Errorf(api.Invalid, "files", `%s is not a path within the project: write it like "shop/texts.py", without "..", a colon or a slash in front`, show(file))
	case len(file) > api.PathBytesMax:
		return api.Errorf(api.Invalid, "files", "the path %s has %d bytes, more than %d: shorten it", show(file), len(file), api.PathBytesMax)
	case slices.Contains([]string{"valstorm", "belfry_shim", "belfry_function"}, strings.ToLower(module)):
		return api.Errorf(api.Invalid, "files", "%s has the name of Belfry's module %s: rename it", show(file), strings.ToLower(module))
	case strings.HasSuffix(file, ".py") && slices.Contains(standard, module): // a folder of data hides nothing
		return api.Errorf(api.Invalid, "files", "%s would hide Python's module %s: rename it, or move it into a package of your own", show(file), module)
	}
	return nil
}

// standardModules are the public names in sys.stdlib_module_names of Python 3.10 to 3.14. A worker has imported many of
// them before the code, so a file of such a name would work in one process and not in another.
const standardModules = `__future__ __main__ _thread abc aifc annotationlib antigravity argparse array ast asynchat asyncio asyncore atexit audioop
base64 bdb binascii binhex bisect builtins bz2 cProfile calendar cgi cgitb chunk cmath cmd code codecs codeop collections
colorsys compileall compression concurrent configparser contextlib contextvars copy copyreg crypt csv ctypes curses
dataclasses datetime dbm decimal difflib dis distutils doctest email encodings ensurepip enum errno faulthandler fcntl
filecmp fileinput fnmatch fractions ftplib functools gc genericpath getopt getpass gettext glob graphlib grp gzip hashlib
heapq hmac html http idlelib imaplib imghdr imp importlib inspect io ipaddress itertools json keyword lib2to3 linecache
locale logging lzma mailbox mailcap marshal math mimetypes mmap modulefinder msilib msvcrt multiprocessing netrc nis nntplib
nt ntpath nturl2path numbers opcode operator optparse os ossaudiodev pathlib pdb pickle pickletools pipes pkgutil platform
plistlib poplib posix posixpath pprint profile pstats pty pwd py_compile pyclbr pydoc pydoc_data pyexpat queue quopri random
re readline reprlib resource rlcompleter runpy sched secrets select selectors shelve shlex shutil signal site smtpd smtplib
sndhdr socket socketserver spwd sqlite3 sre_compile sre_constants sre_parse ssl stat statistics string stringprep struct
subprocess sunau symtable sys sysconfig syslog tabnanny tarfile telnetlib tempfile termios textwrap this threading time
timeit tkinter token tokenize tomllib trace traceback tracemalloc tty turtle turtledemo types typing unicodedata unittest
urllib uu uuid venv warnings wave weakref webbrowser winreg winsound wsgiref xdrlib xml xmlrpc zipapp zipfile zipimport zlib
zoneinfo`
