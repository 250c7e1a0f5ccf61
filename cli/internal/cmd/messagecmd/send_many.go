package messagecmd

import (
	"cmp"
	"context"
	"encoding/json/jsontext"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

type sendManyOptions struct {
	file      string
	fileGiven bool
}

func sendMessages() cmdkit.Command {
	var opts sendManyOptions
	return cmdkit.Command{
		Name: "send-many", Usage: "send the messages in a file, in their order", Argument: "[FILE]",
		Example: `belfry message send-many leads.jsonl
echo '{"subject": "crm.lead.created", "data": {"id": 42}, "id": "42"}' | belfry message send-many -`,
		Notes: `FILE is JSON lines or a JSON array; - is standard input. Each message has subject, and if needed
data and id. Each message is accepted or refused separately.

Give each message an id. Then you can run the command again after a failure: Belfry ignores
a message on which rules have already acted. Without ids, --request-id does that for ten minutes.`,
		Flags: bind.Flags{bind.String(&opts.file, "file", "the `FILE`, instead of the argument").Given(&opts.fileGiven)},
		Run:   opts.run,
	}
}

func (o *sendManyOptions) run(ctx context.Context, s *cmdkit.Session) error {
	path := cmp.Or(s.Arg(), o.file)
	if path == "" || s.Arg() != "" && o.fileGiven {
		return input.Usagef("send-many needs one FILE: see belfry message send-many --help")
	}

	file, err := readMessageFile(s.Files, path)
	if err != nil {
		return err
	}
	c, err := s.Conn.Client(ctx)
	if err != nil {
		return err
	}

	all, failure := sendAll(ctx, s, c, file)
	return printSent(s, file, all, failure)
}

func readMessageFile(files input.Reader, path string) (*input.Batch, error) {
	text, err := files.Read(path, input.BatchBytesMax, fmt.Sprintf("send-many reads less than %d MB at once, so split it", int64(input.BatchBytesMax/1e6)))
	if err != nil {
		return nil, input.Usagef("%v", err)
	}
	if !input.IsJSON(text) {
		return nil, input.Usagef(`%s has no JSON: write a line for each message, like {"subject": "crm.lead.created", "data": {"id": 42}}`, path)
	}

	f := &input.Batch{}
	f.Rows, f.InLines, err = input.ReadJSONRows(text, "messages")
	if err != nil {
		return nil, input.Usagef(`%s: %v: write each message like {"subject": "crm.lead.created", "data": {"id": 42}}`, path, err)
	}
	if len(f.Rows) == 0 {
		return nil, input.Usagef("%s: it has no messages", path)
	}

	for _, row := range f.Rows {
		if len(row.Item) >= api.PartBytesMax {
			return nil, input.Usagef("%s: %s has %d KiB: Belfry takes at most %v of data", path, messagePlace(f, row), len(row.Item)>>10, eventlog.Size(api.MessageBytesMax))
		}
	}
	return f, nil
}

func messagePlace(f *input.Batch, row input.Row) string {
	if f.InLines {
		return "line " + strconv.Itoa(row.At)
	}
	return "message " + strconv.Itoa(row.At)
}

// sendAll sends a file part by part. It stops at a part that fails, as later messages must not overtake it.
func sendAll(ctx context.Context, s *cmdkit.Session, c *client.Client, file *input.Batch) (all api.SentMany, _ error) {
	defer s.Term.EndProgress()
	all.Names = map[string]string{}
	for n, part := range api.Parts(file.Rows, func(row input.Row) int { return len(row.Item) }) {
		in := api.Messages{Messages: make([]jsontext.Value, len(part))}
		for place, row := range part {
			in.Messages[place] = row.Item
		}
		if s.Conn.Options.RequestID != "" {
			ctx = client.WithRequestID(ctx, s.Conn.Options.RequestID+"."+strconv.Itoa(n))
		}
		for left := part; len(left) > 0; { // costly rules may leave no time for the last messages
			if s.Conn.Options.RequestID == "" { // else Belfry needs the same request, and skips what it has stored
				in.Messages = in.Messages[len(in.Messages)-len(left):]
			}
			answer, err := c.SendMessages(ctx, in)
			if err == nil && len(answer.Results) != len(in.Messages) {
				err = fmt.Errorf("%d messages have %d results", len(in.Messages), len(answer.Results))
			}
			if err != nil {
				return all, fmt.Errorf("stopped at %s (%w): run the same command again if the messages have ids", messagePlace(file, left[0]), err)
			}
			maps.Copy(all.Names, answer.Names)

			results := answer.Results[len(in.Messages)-len(left):]
			done := 0
			for done < len(results) && (results[done].Error == nil || results[done].Error.Code != api.Unavailable) {
				done++
			}

			all.Results = append(all.Results, results[:done]...)
			all.Partial = all.Partial || answer.Partial
			left = left[done:]

			if done == 0 || slices.ContainsFunc(results[done:], func(sent api.Sent) bool { return sent.ID != "" && !sent.Repeated }) {
				return all, fmt.Errorf("stopped at %s (%w): send the file from there on", messagePlace(file, left[0]), results[done].Error)
			}
			s.Term.Progress("sent %d of %d", len(all.Results), len(file.Rows))
		}
	}
	return all, nil
}

// printSent prints what the messages of a file did. It returns an error unless all of them were taken.
func printSent(s *cmdkit.Session, file *input.Batch, all api.SentMany, failure error) error {
	var refused, repeated, unmatched, created, canceled, failed int
	for n, sent := range all.Results {
		switch {
		case sent.Error != nil:
			refused++
			s.Term.Note("%s: %v", messagePlace(file, file.Rows[n]), sent.Error)
			continue
		case sent.Repeated:
			repeated++
			continue
		case sent.ID == "":
			unmatched++
		}

		warnOfEffects(s, sent)

		created += len(sent.Created)
		canceled += len(sent.Canceled)
		for _, e := range sent.Other {
			if e.Did == eventlog.DidFail {
				failed++
				s.Term.Note("%s: the rule %q failed: %s", messagePlace(file, file.Rows[n]), cmp.Or(all.Names[e.Rule], e.Rule), e.Error)
			}
		}
	}
	text := "sent " + render.Count(len(all.Results)-refused-repeated, "message")
	for _, more := range []struct {
		n    int
		what string
	}{{repeated, "sent before"}, {unmatched, "matched no rule"}, {failed, "made a rule fail"}} {
		if more.n > 0 {
			text += fmt.Sprintf(", %d %s", more.n, more.what)
		}
	}
	if !all.Partial { // else the answer lacks the items
		text += fmt.Sprintf(": created %s, canceled %d", render.Count(created, "item"), canceled)
	}
	var err error
	if s.JSON {
		err = s.Term.PrintAsJSON(all)
	} else {
		err = s.Term.Print(text, "\n")
	}
	if failure == nil && refused > 0 {
		failure = fmt.Errorf("%d of %s refused: correct and send those", refused, render.Count(len(file.Rows), "message"))
	}
	return cmp.Or(failure, err)
}
