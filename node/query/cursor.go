package query

import (
	"encoding/base64"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// cursor is the last place on a page. Callers pass it back as text.
type cursor struct {
	projection.Cursor // zero before the first page
	// began is where the log ended when a list by due time began; 0 for other lists, and in cursors of early
	// releases.
	began uint64
}

func (c cursor) String() string {
	text := strconv.FormatInt(int64(c.Time), 36) + "." + c.ID
	if c.began != 0 {
		text += "." + strconv.FormatUint(c.began, 36)
	}
	return base64.RawURLEncoding.EncodeToString([]byte(text))
}

func parseCursor(s string) (cursor, error) {
	if s == "" {
		return cursor{}, nil
	}
	raw, err := base64.RawURLEncoding.DecodeString(s)
	parts := strings.SplitN(string(raw), ".", 3)
	if err == nil && len(parts) > 1 && parts[1] != "" {
		at, err := strconv.ParseInt(parts[0], 36, 64)
		c := cursor{Cursor: projection.Cursor{Time: eventlog.Time(at), ID: parts[1]}}
		if err == nil && len(parts) > 2 {
			c.began, err = strconv.ParseUint(parts[2], 36, 64)
		}
		if err == nil {
			return c, nil
		}
	}
	return cursor{}, api.Errorf(api.Invalid, "cursor", "the cursor is not valid: pass the next of the page before, or begin without one")
}
