package sequence_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// diary has what the operator did, and what the nodes printed.
type diary struct {
	t     *testing.T
	lines []string
	logs  map[string]string // of all starts, by node
}

func newDiary(t *testing.T) *diary { return &diary{t: t, logs: map[string]string{}} }

func (d *diary) beginStep(n int, name string) { d.add(fmt.Sprintf("%d. %s", n, name)) }

func (d *diary) notef(format string, args ...any) { d.add("     " + fmt.Sprintf(format, args...)) }

func (d *diary) add(line string) {
	d.lines = append(d.lines, time.Now().Format("15:04:05.000 ")+line)
}

// keepLog adds what a process of a node has printed.
func (d *diary) keepLog(node, output string) { d.logs[node] += "--- start\n" + output }

// print prints the steps. After a failure it also leaves the logs in a folder.
func (d *diary) print(repeat string) {
	d.t.Logf("%s\n%s", repeat, strings.Join(d.lines, "\n"))
	if !d.t.Failed() {
		return
	}
	dir, err := os.MkdirTemp("", "belfry-sequence")
	if err != nil {
		d.t.Fatal(err)
	}
	for node, log := range d.logs {
		if err := os.WriteFile(filepath.Join(dir, node+".log"), []byte(log), 0o600); err != nil {
			d.t.Fatal(err)
		}
	}
	d.t.Logf("the logs of the nodes are in %s", dir)
}
