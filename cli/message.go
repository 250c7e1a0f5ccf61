package cli

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/go-json-experiment/json/jsontext"
	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

func messageVerbs() verb {
	return group("message", "say that something has happened, so that rules make or cancel items", sendMessage(), sendMessages(), unmatchedMessages())
}

func sendMessage() verb {
	var names map[string]string
	columns := []column[eventlog.Effect]{
		{"DID", func(e eventlog.Effect) string { return string(e.Did) }},
		{"ITEM", func(e eventlog.Effect) string { return e.Item }},
		{"KEY", func(e eventlog.Effect) string { return e.Key }},
		{"DUE", func(e eventlog.Effect) string { return formatTime(e.Due) }},
		{"RULE", func(e eventlog.Effect) string { return cmp.Or(names[e.Rule], e.Rule) }},
		{"NOTE", explainEffect},
	}
	return verb{
		name: "send", usage: "send one message, and show what the rules did", argument: "SUBJECT",
		example: `belfry message send crm.lead.created --data '{"id": 42, "email": "bob@example.com"}'
belfry message send shop.order.paid --data @order.json --id delivery-4711`,
		notes: "The status is 0 also if no rule matches, or if a rule fails: the message was taken.",
		flags: []cli.Flag{
			textFlag("data", "what has happened, a `JSON` object; @FILE reads a file"),
			textFlag("id", "your own `ID` of the message: with the same subject and id, a repetition does nothing, as long as history is kept or its item is open"),
		},
		do: func(ctx context.Context, s *session) error {
			data, err := s.line.value("data", api.MessageBytesMax, `{"id": 42}`)
			if err != nil {
				return err
			}
			in := api.Message{Subject: s.line.arg(), Data: data, ID: s.line.flags.String("id")}
			return askAndPrint(ctx, s, "message", "send", in, func(sent api.Sent) error {
				if sent.ID == "" {
					s.term.note("no rule has acted, so nothing is stored: belfry rule test tells an editor whether a rule is paused or does not match")
					return nil
				}
				if names = sent.Names; sent.Repeated {
					s.term.note("it was sent before, and did nothing now: this is what it did then")
				}
				return s.term.print(table(columns, slices.Concat(sent.Canceled, sent.Created, sent.Other), true))
			})
		},
	}
}

// explainEffect explains the effects whose word is not enough.
func explainEffect(e eventlog.Effect) string {
	switch e.Did {
	case eventlog.DidKeep:
		return "the message counts in this item"
	case eventlog.DidStop:
		return "its attempt goes on, and no other one follows"
	case eventlog.DidRemember:
		if e.Until == 0 { // a node of an earlier release
			return "no item has the key: the cancel holds for a minute"
		}
		return "no item has the key: the cancel holds until " + formatTime(e.Until)
	case eventlog.DidNothing:
		return "no item is open, and the cancel does not hold"
	case eventlog.DidWithhold:
		return "a cancel for the key came first, and still holds"
	case eventlog.DidFail:
		return cmp.Or(e.Error, hiddenText)
	default:
		return e.Error
	}
}

// messageInShort is a stored message in a line of the audit: what the rules did comes before its data.
func messageInShort(m eventlog.MessageSent) string {
	var did []string
	for _, e := range m.Effects {
		did = append(did, string(e.Did)+" "+cmp.Or(e.Error, e.Key, e.Item))
	}
	subject := m.Subject
	if words := strings.Split(subject, "."); m.Event != "" && len(words) == 5 { // the event has a line of its own, with the id
		subject = words[2] + "." + words[4]
	}
	return strings.TrimSpace(subject + ": " + strings.Join(did, ", ") + " " + string(m.Data))
}

func unmatchedMessages() verb {
	columns := []column[api.UnmatchedSubject]{
		{"SUBJECT", func(u api.UnmatchedSubject) string { return u.Subject }},
		{"MESSAGES", func(u api.UnmatchedSubject) string { return strconv.Itoa(u.Count) }},
		{"LAST", func(u api.UnmatchedSubject) string { return formatTime(u.Last) }},
		{"RULE", func(u api.UnmatchedSubject) string { return u.Rule.Name }},
	}
	return verb{
		name: "unmatched", usage: "list the subjects of the last day's messages on which no rule has acted", example: "belfry message unmatched",
		notes: "RULE has the subject, but its condition was false or it was paused. The leader counts in memory, so a restart or a failover empties the list.",
		do: func(ctx context.Context, s *session) error {
			return askAndPrint(ctx, s, "message", "unmatched", api.UnmatchedInput{}, func(u api.Unmatched) error {
				return s.term.print(table(columns, u.Subjects, true))
			})
		},
	}
}

func sendMessages() verb {
	return verb{
		name: "send-many", usage: "send the messages in a file, in their order", argument: "[FILE]",
		example: `belfry message send-many leads.jsonl
echo '{"subject": "crm.lead.created", "data": {"id": 42}, "id": "42"}' | belfry message send-many -`,
		notes: `FILE is JSON lines or a JSON array; - is standard input. Each message has subject, and if needed
data and id. Each is taken or refused for itself.

Give each message an id. Then you can repeat the command after a failure: a message on which
rules have acted does nothing again. Without ids, --request-id does that for ten minutes.`,
		flags: []cli.Flag{textFlag("file", "the `FILE`, in place of the argument")},
		do: func(ctx context.Context, s *session) error {
			path := s.line.arg() + s.line.flags.String("file")
			if path == "" || s.line.arg() != "" && s.line.flags.IsSet("file") {
				return usagef("send-many needs one FILE: see belfry message send-many --help")
			}
			file, err := readMessageFile(s.line, path)
			if err != nil {
				return err
			}
			c, err := s.conn.client(ctx)
			if err != nil {
				return err
			}
			all, failure := sendAll(ctx, s, c, file)
			return printSent(s, file, all, failure)
		},
	}
}

func readMessageFile(line *commandLine, path string) (*itemFile, error) {
	text, err := line.read(path, itemsFileMax, fmt.Sprintf("send-many reads less than %d MB at once, so split it", int64(itemsFileMax/1e6)))
	if err != nil {
		return nil, usagef("%v", err)
	}
	if !isJSON(text) {
		return nil, usagef(`%s has no JSON: write a line for each message, like {"subject": "crm.lead.created", "data": {"id": 42}}`, path)
	}
	f := &itemFile{}
	if f.rows, f.inLines, err = readJSONRows(text, "messages"); err != nil {
		return nil, usagef(`%s: %v: write each message like {"subject": "crm.lead.created", "data": {"id": 42}}`, path, err)
	}
	if len(f.rows) == 0 {
		return nil, usagef("%s: it has no messages", path)
	}
	for _, row := range f.rows {
		if len(row.item) >= partBytesMax {
			return nil, usagef("%s: %s has %d KiB: Belfry takes at most %v of data", path, messagePlace(f, row), len(row.item)>>10, eventlog.Size(api.MessageBytesMax))
		}
	}
	return f, nil
}

func messagePlace(f *itemFile, row fileItem) string {
	if f.inLines {
		return f.place(row)
	}
	return "message " + strconv.Itoa(row.at)
}

// sendAll sends a file part by part. It stops at a part that fails, as later messages must not overtake it.
func sendAll(ctx context.Context, s *session, c *client.Client, file *itemFile) (all api.SentMany, _ error) {
	defer s.term.endProgress()
	all.Names = map[string]string{}
	for n, part := range parts(file.rows) {
		in := api.Messages{Messages: make([]jsontext.Value, len(part))}
		for place, row := range part {
			in.Messages[place] = row.item
		}
		if s.conn.requestID != "" {
			ctx = client.WithRequestID(ctx, s.conn.requestID+"."+strconv.Itoa(n))
		}
		for left := part; len(left) > 0; { // costly rules may leave no time for the last messages
			if s.conn.requestID == "" { // else Belfry needs the same request, and skips what it has stored
				in.Messages = in.Messages[len(in.Messages)-len(left):]
			}
			answer, err := c.SendMessages(ctx, in)
			if err == nil && len(answer.Results) != len(in.Messages) {
				err = fmt.Errorf("%d messages have %d results", len(in.Messages), len(answer.Results))
			}
			if err != nil {
				return all, fmt.Errorf("stopped at %s (%w): give the same command again if the messages have ids", messagePlace(file, left[0]), err)
			}
			maps.Copy(all.Names, answer.Names)
			results, done := answer.Results[len(in.Messages)-len(left):], 0
			for done < len(results) && (results[done].Error == nil || results[done].Error.Code != api.Unavailable) {
				done++
			}
			all.Results, all.Partial, left = append(all.Results, results[:done]...), all.Partial || answer.Partial, left[done:]
			if done == 0 || slices.ContainsFunc(results[done:], func(sent api.Sent) bool { return sent.ID != "" && !sent.Repeated }) {
				return all, fmt.Errorf("stopped at %s (%w): send the file from there on", messagePlace(file, left[0]), results[done].Error)
			}
			s.term.progress("sent %d of %d", len(all.Results), len(file.rows))
		}
	}
	return all, nil
}

// printSent prints what the messages of a file did. It returns an error unless all of them were taken.
func printSent(s *session, file *itemFile, all api.SentMany, failure error) error {
	var refused, repeated, unmatched, created, canceled, failed int
	for n, sent := range all.Results {
		switch {
		case sent.Error != nil:
			refused++
			s.term.note("%s: %v", messagePlace(file, file.rows[n]), sent.Error)
			continue
		case sent.Repeated:
			repeated++
			continue
		case sent.ID == "":
			unmatched++
		}
		created, canceled = created+len(sent.Created), canceled+len(sent.Canceled)
		for _, e := range sent.Other {
			if e.Did == eventlog.DidFail {
				failed++
				s.term.note("%s: the rule %q failed: %s", messagePlace(file, file.rows[n]), cmp.Or(all.Names[e.Rule], e.Rule), e.Error)
			}
		}
	}
	text := "sent " + countOf(len(all.Results)-refused-repeated, "message")
	for _, more := range []struct {
		n    int
		what string
	}{{repeated, "sent before"}, {unmatched, "matched no rule"}, {failed, "made a rule fail"}} {
		if more.n > 0 {
			text += fmt.Sprintf(", %d %s", more.n, more.what)
		}
	}
	if !all.Partial { // else the answer lacks the items
		text += fmt.Sprintf(": created %s, canceled %d", countItems(created), canceled)
	}
	var err error
	if s.line.json() {
		err = s.term.printAsJSON(all)
	} else {
		err = s.term.print(text, "\n")
	}
	if failure == nil && refused > 0 {
		failure = fmt.Errorf("%d of %s refused: correct and send those", refused, countOf(len(file.rows), "message"))
	}
	return cmp.Or(failure, err)
}
