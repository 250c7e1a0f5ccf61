package query

import (
	"bytes"
	"cmp"
	"context"
	"strings"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/record/title"
	"github.com/belfryhq/belfry/projection"
)

// titleSearch finds a text that people have copied from a title, and that no row stores in this form.
type titleSearch struct {
	calls   *title.Calls
	text    string
	pattern *textPattern
	digits  []byte // of a UUID, as Celery stores it; nil for other texts
}

func (rd *Reader) newTitleSearch(ctx context.Context, by Caller, text string) *titleSearch {
	const uuidLength, uuidDashes = 36, 4

	read := func(view func(*projection.State)) {
		_ = rd.Read(ctx, by, view) // the read that writes the page reports the error
	}
	text = cmp.Or(strings.TrimSuffix(text, "…"), text) // a table has cut it
	t := &titleSearch{calls: title.NewCalls(read), text: text, pattern: newTextPattern(text)}

	if len(text) == uuidLength && strings.Count(text, "-") == uuidDashes {
		t.digits = []byte(strings.ToLower(strings.ReplaceAll(text, "-", "")))
	}
	return t
}

// inCall finds the text in the name of the function, or anywhere in the call.
func (t *titleSearch) inCall(job *projection.Job) *api.TextMatch {
	name, isBuiltIn := t.calls.Function(job)
	if excerpt, found := t.pattern.Find(name); found {
		return &api.TextMatch{Field: "function", Excerpt: excerpt}
	}

	if isBuiltIn || strings.ContainsAny(t.text, "(=") { // other texts lie within one name or value
		return t.inTitle(job)
	}
	return t.asUUID(job)
}

// asArguments finds a call from its function on, or a whole argument with its name, such as order_id=4711.
func (t *titleSearch) asArguments(job *projection.Job) *api.TextMatch {
	if strings.Contains(t.text, "(") {
		return t.inTitle(job)
	}
	if !strings.Contains(t.text, "=") {
		return t.asUUID(job)
	}

	_, arguments, _ := strings.Cut(strings.TrimSuffix(t.calls.Of(job), ")"), "(")
	if !strings.Contains(strings.ToLower(", "+arguments+", "), strings.ToLower(", "+t.text+", ")) {
		return nil
	}
	return &api.TextMatch{Field: "title", Excerpt: t.text}
}

func (t *titleSearch) inTitle(job *projection.Job) *api.TextMatch {
	excerpt, found := t.pattern.Find(t.calls.Of(job))
	if !found {
		return nil
	}
	return &api.TextMatch{Field: "title", Excerpt: excerpt}
}

func (t *titleSearch) asUUID(job *projection.Job) *api.TextMatch {
	if t.digits == nil || !bytes.Contains(job.Live.Data, t.digits) {
		return nil
	}
	return asArgument(t.calls.Data(job), t.text)
}
