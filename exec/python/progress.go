package python

import (
	"strings"

	"github.com/belfryhq/belfry/exec/sys/ansi"
	"github.com/belfryhq/belfry/exec/wire"
)

// progress passes on how far the code has come. A replay is left out, since it would move the bar backwards.
func (s *steps) progress(reported wire.Progress, secrets mask) {
	if s.do.Progress == nil || s.isMuted() {
		return
	}

	// A secret may contain the removed characters, or appear only without them.
	line := strings.Join(strings.Fields(secrets.Text(reported.Note)), " ")
	reported.Note = secrets.Text(ansi.Plain(line))

	s.do.Progress(reported)
}
