package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

const (
	// itemsFileMax bounds a file of items, in bytes. It has about two million, for which the command needs some GB of
	// memory.
	itemsFileMax = 200e6
	// valueFileMax bounds a file with one value, in bytes. Spaces and UTF-16 may make it larger than the value.
	valueFileMax = 16 * max(api.CodeBytesMax, api.DataBytesMax)
)

// readValue reads the file of a flag, which has the value of one field. Belfry takes limit bytes of it.
func (l *commandLine) readValue(flag, path string, limit eventlog.Size) ([]byte, error) {
	b, err := l.read(path, valueFileMax, fmt.Sprintf("Belfry takes at most %v", limit))
	if err != nil {
		return nil, usagef("--%s: %v", flag, err)
	}
	return b, nil
}

// checkSize refuses a value that no request has room for. Belfry checks the smaller ones.
func checkSize(what string, size int, limit eventlog.Size) error {
	if size < api.RequestBytesMax {
		return nil
	}
	return usagef("%s has %d KiB: Belfry takes at most %v", what, size>>10, limit)
}

// read is readBytes for a text, which it returns as UTF-8.
func (l *commandLine) read(path string, most int64, advice string) ([]byte, error) {
	b, err := l.readBytes(path, most, advice)
	if err != nil {
		return nil, err
	}
	return toUTF8(path, b)
}

// readBytes reads a file; "-" is standard input. It refuses a file of most bytes or more, at once if it can see the size.
func (l *commandLine) readBytes(path string, most int64, advice string) ([]byte, error) {
	return untilInterrupted(l.flags.Context, func() ([]byte, error) {
		in := l.in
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

// untilInterrupted does work that does not look at a context, such as reading a file that never ends. After an interrupt,
// the work goes on alone until the program ends.
func untilInterrupted[T any](ctx context.Context, work func() (T, error)) (T, error) {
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
	case <-ctx.Done():
		var none T
		return none, errors.New("interrupted: nothing was sent")
	}
}
