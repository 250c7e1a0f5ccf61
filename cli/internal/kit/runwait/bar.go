package runwait

import (
	"time"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/show/describe"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
	"github.com/belfryhq/belfry/eventlog"
)

// barLinePause is the shortest time between two lines in a pipe, so that a long run does not flood a log.
const barLinePause = 5 * time.Second

// Bar shows the progress of a run on standard error: in one changing line on a terminal, else in a line now and then.
type Bar struct {
	Label string // precedes the bar

	term    *terminal.Terminal
	hidden  bool
	visible bool   // on a terminal
	noted   string // the last whole line
	notedAt time.Time
}

// NewBar returns a bar. It shows nothing if the command prints JSON.
func NewBar(s *cmdkit.Session) *Bar { return &Bar{term: s.Term, hidden: s.JSON} }

// Show shows a value, which may be nil. The last value of a run always gets a whole line.
func (b *Bar) Show(progress *eventlog.Progress, isLast bool) {
	if progress == nil || b.hidden {
		return
	}

	text := b.Label + describe.Progress(progress)
	switch {
	case !isLast && b.term.IsTerminal(b.term.Errs):
		b.term.Progress("%s", text)
		b.visible = true
	case text != b.noted && (isLast || b.term.Now().Sub(b.notedAt) >= barLinePause):
		b.erase()
		b.term.Note("%s", text)
		b.noted = text
		b.notedAt = b.term.Now()
	}
}

// erase makes room for other output.
func (b *Bar) erase() {
	if b.visible {
		b.term.EndProgress()
		b.visible = false
	}
}
