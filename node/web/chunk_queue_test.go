package web

import (
	"errors"
	"io"
	"testing"
	"testing/synctest"
)

func TestABackupContinuesWhileTheCallerPauses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		caller, link := io.Pipe()
		queue := newChunkQueue(link)

		for _, chunk := range []string{"a", "b", "c", "d"} {
			if _, err := io.WriteString(queue, chunk); err != nil {
				t.Fatal(err)
			}
		}
		if got, _ := io.ReadAll(io.LimitReader(caller, 3)); string(got) != "abc" {
			t.Errorf("got %q, want the chunks in order", got)
		}

		caller.Close()
		if err := queue.drain(); !errors.Is(err, io.ErrClosedPipe) {
			t.Errorf("got %v, want the error of the last chunk", err)
		}
	})
}
