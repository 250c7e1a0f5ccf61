package logging

import (
	"io"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
)

func TestAHangingReaderDoesNotBlockTheLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		reader, writer := io.Pipe() // each write waits for a read
		missing := 0
		q := NewQueue(writer, func(lines int) { missing += lines })
		const over = 7
		for range 1 + queueLinesMax { // the writer has taken one out of the queue
			if _, err := q.Write([]byte("line\n")); err != nil {
				t.Fatal(err)
			}
			synctest.Wait()
		}
		for range over {
			_, _ = q.Write([]byte("lost\n"))
		}
		q.Close() // returns though nothing reads

		var got strings.Builder
		var reading sync.WaitGroup
		reading.Go(func() { _, _ = io.Copy(&got, reader) })
		synctest.Wait()
		q.Close()
		_ = writer.Close()
		reading.Wait()
		if n := strings.Count(got.String(), "line\n"); n != 1+queueLinesMax || strings.Contains(got.String(), "lost") {
			t.Errorf("got %d lines, want %d and none that was dropped", n, 1+queueLinesMax)
		}
		if missing != over {
			t.Errorf("got %d missing lines, want %d", missing, over)
		}
	})
}
