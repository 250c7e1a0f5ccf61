package input

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"unicode"

	"github.com/belfryhq/belfry/node/api"
)

// ValueFileMax bounds a file with one value, in bytes. Spaces and UTF-16 may make it larger than the value.
const ValueFileMax = 16 * max(api.CodeBytesMax, api.DataBytesMax)

// Reader reads the files that a command line names.
type Reader struct {
	Stdin       io.Reader       // the file "-"
	Interrupted <-chan struct{} // ends a read
}

// Read is ReadBytes for a text, which it returns as UTF-8.
func (r Reader) Read(path string, most int64, advice string) ([]byte, error) {
	b, err := r.ReadBytes(path, most, advice)
	if err != nil {
		return nil, err
	}
	return Decode(path, b)
}

// ReadBytes reads a file; "-" is standard input. It refuses a file of most bytes or more, at once if it can see the size.
func (r Reader) ReadBytes(path string, most int64, advice string) ([]byte, error) {
	if path == "" {
		return nil, errors.New("the file name is empty: give a path, or - for standard input")
	}

	return UntilInterrupted(r.Interrupted, func() ([]byte, error) {
		in := r.Stdin
		if path != "-" {
			f, err := os.Open(path)
			if err != nil {
				return nil, err
			}
			defer func() { _ = f.Close() }() // it was only read
			in = f
		}
		if f, ok := in.(*os.File); ok {
			if info, err := f.Stat(); err == nil && info.Size() >= most {
				return nil, fmt.Errorf("%s has %d MB: %s", path, info.Size()/1e6, advice)
			}
		}
		b, err := io.ReadAll(io.LimitReader(in, most))
		if err == nil && int64(len(b)) == most {
			err = fmt.Errorf("%s has more than %d MB: %s", path, most/1e6, advice)
		}
		return b, err
	})
}

// UntilInterrupted does work that does not look at a context, such as reading a file that never ends. After an interrupt,
// the work goes on alone until the program ends.
func UntilInterrupted[T any](interrupted <-chan struct{}, work func() (T, error)) (T, error) {
	type outcome struct {
		result T
		err    error
	}
	done := make(chan outcome, 1)
	go func() {
		result, err := work()
		done <- outcome{result, err}
	}()
	select {
	case o := <-done:
		return o.result, o.err
	case <-interrupted:
		var none T
		return none, errors.New("interrupted: nothing was sent")
	}
}

// Words splits a text at commas and white space.
func Words(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return r == ',' || unicode.IsSpace(r) })
}
