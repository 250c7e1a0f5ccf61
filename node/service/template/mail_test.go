package template_test

import (
	"cmp"
	"encoding/base64"
	"net"
	"net/textproto"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/testing/setting"
)

// mailServer speaks SMTP. Its login is jürgen with the password grün.
type mailServer struct {
	auth      string // the ways to log in that it offers
	extension string // what else it offers
	// faults has the next answers to a command, to "greeting", or to "receipt", which follows a mail. It takes that mail
	// unless it refuses it. The answer "hang" is silence, "close" hangs up, and %s repeats the client's line.
	faults map[string][]string

	mu       sync.Mutex
	refusals map[string][]string // the next answers for a recipient, by the name before the @
	mailed   []string            // the recipients of each mail
	last     string              // the newest mail
}

func (s *mailServer) start(t *testing.T) (address string) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			s.talk(textproto.NewConn(conn))
			_ = conn.Close()
		}
	}()
	return l.Addr().String()
}

func (s *mailServer) talk(c *textproto.Conn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	ask := func() string {
		_ = c.PrintfLine("334 ")
		line, _ := c.ReadLine()
		text, _ := base64.StdEncoding.DecodeString(line)
		return string(text)
	}
	faultOr := func(point, answer string) string {
		if next := s.faults[point]; len(next) > 0 {
			answer = next[0]
			s.faults[point] = next[1:]
		}
		return answer
	}
	reply := func(answer string) {
		switch answer {
		case "hang":
		case "close":
			_ = c.Close()
		default:
			_ = c.PrintfLine("%s", answer)
		}
	}

	var to []string
	reply(faultOr("greeting", "220 ready"))
	for line, err := c.ReadLine(); err == nil; line, err = c.ReadLine() {
		verb, rest, _ := strings.Cut(strings.ToLower(line), " ")
		if fault := faultOr(verb, ""); fault != "" {
			reply(strings.ReplaceAll(fault, "%s", line))
			continue
		}

		answer := "250 ok"
		switch verb {
		case "ehlo":
			answer = "250-hello\r\n250-" + cmp.Or(s.extension, "HELP") + "\r\n250 AUTH " + s.auth
		case "auth":
			answer = "535 wrong password"
			if strings.EqualFold(rest, s.auth) && (rest == "plain" && ask() == "\x00jürgen\x00grün" || rest == "login" && ask()+" "+ask() == "jürgen grün") {
				answer = "235 welcome"
			}
		case "rcpt":
			name, _, _ := strings.Cut(strings.TrimPrefix(rest, "to:<"), "@")
			if next := s.refusals[name]; len(next) > 0 {
				answer, s.refusals[name] = next[0]+" no", next[1:]
			} else {
				to = append(to, name)
			}
		case "data":
			_ = c.PrintfLine("354 go on")
			mail, _ := c.ReadDotBytes()
			answer = faultOr("receipt", answer)
			if !strings.HasPrefix(answer, "4") && !strings.HasPrefix(answer, "5") {
				s.mailed, s.last = append(s.mailed, strings.Join(to, "+")), string(mail)
			}
		}
		reply(answer)
	}
}

// mailCase is a run of an e-mail function. want and mail are regular expressions.
type mailCase struct {
	what, data, login, auth string
	ann, bob                string // the server's first answers for them
	files                   string // a Python expression for the attachments
	spec                    string // a Python dict with further fields of the attempt
	extension               string // of the server
	want, mailed, mail      string

	faults   map[string][]string // of the server
	isRerun  bool                // the first finished step is that of an earlier run
	shortens string              // the timeout of the code that a hang has to outlast
}

func (c mailCase) check(t *testing.T, function string) {
	t.Helper()
	s := &mailServer{auth: cmp.Or(c.auth, "PLAIN"), extension: c.extension, faults: c.faults, refusals: map[string][]string{"ann": strings.Fields(c.ann), "bob": strings.Fields(c.bob)}}
	f := install(t, function, python.Config{Env: map[string]string{
		"SMTP_URL": "smtp://" + c.login + s.start(t), "MAIL_FROM": "Shop <shop@example.com>", "MAIL_TO": "ann@example.com, Bob <bob@example.com>",
	}})
	if c.shortens != "" {
		f = f.withShort(t, c.shortens)
	}
	if c.files != "" {
		f.Code = strings.Replace(f.Code, "def execute(", "def template(", 1) +
			"\ndef execute(current_user, **data):\n    return template(current_user, attachments=" + c.files + ", **data)\n"
	}
	if c.spec != "" { // a rehearsal has no rules
		f.Code = strings.Replace(f.Code, "def execute(", "def of_rule(", 1) +
			"\ndef execute(current_user, **data):\n    valstorm.run._spec.update(" + c.spec + ")\n    return of_rule(current_user, **data)\n"
	}
	if c.isRerun {
		f.Code += `
def attempt(*args, send=attempt, earlier=["run_earlier"]):
    later, failed, run = send(*args)
    return later, failed, earlier.pop() if earlier else run
`
	}

	got, _ := f.run(t, cmp.Or(c.data, `{"to": "ann@example.com", "text": "Hi"}`))
	s.mu.Lock()
	defer s.mu.Unlock()
	if mailed := strings.Join(s.mailed, " "); !regexp.MustCompile(c.want).MatchString(got) || mailed != c.mailed || !regexp.MustCompile(c.mail).MatchString(s.last) {
		t.Errorf("%s: got %s and mails to %q, want %s and %q; the last mail is\n%s", c.what, got, mailed, c.want, c.mailed, s.last)
	}
}

func TestMailToTheTeam(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	const sent = `^"sent to MAIL_TO"$`
	for _, c := range []mailCase{
		{what: "to in the data redirects nothing", data: `{"to": "eve@example.com", "subject": "Hi"}`, want: sent, mailed: "ann+bob"},
		{what: "a copy and HTML", data: `{"cc": "cy@example.com, ann@example.com", "html": "<b>Hi</b>"}`, want: sent, mailed: "ann+bob+cy", mail: "(?s)\nCc: cy@.*text/html"},
		{what: "an attachment that is no file", data: `{"attachments": "report.csv"}`, want: "attachment 1 is not a file reference"},
		{what: "one is to be tried later", bob: "451 451 451", want: sent, mailed: "ann bob"},
		{what: "both are to be tried later", ann: "451 451 451", bob: "451", want: sent, mailed: "bob ann"},
		{what: "the server hangs up before the mail", bob: "421", want: sent, mailed: "ann+bob"},
		{what: "one is unknown, and one is to be tried later", ann: "550", bob: "451 451", want: "refused address 1 of MAIL_TO: .*550", mailed: "bob"},
		{what: "one is never taken", bob: strings.Repeat("451 ", 20), want: "try later for address 2 of MAIL_TO: 451 no", mailed: "ann"},
		{what: "a test does not wait", data: `{"belfry_test": true}`, ann: "451", bob: "451", want: "try later"},
		{what: "a login beyond ASCII", login: "jürgen:grün@", want: sent, mailed: "ann+bob"},
		{what: "a server without PLAIN", login: "jürgen:gr%C3%BCn@", auth: "LOGIN", want: sent, mailed: "ann+bob"},
		{what: "a wrong password", login: "jürgen:müde@", want: "^the mail server answered 535 wrong password$"},
	} {
		c.check(t, "email")
	}
}

func TestMailToAPerson(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	const toAnn = `{"to": "ann@example.com", "text": "Hi", `
	const sent = `^"sent to ann@example.com"$`
	for _, c := range []mailCase{
		{
			what: "other fields stay out", data: `{"to": " Ann <ann@example.com>", "subject": "Your\norder", "text": "Dear Ann", "score": 3}`, want: sent, mailed: "ann",
			mail: `(?s)\nTo: ann@example.com\nSubject: Your order\nDate: .*\nMessage-ID: <run_\w+@example.com>\n.*\n\nDear Ann\n$`,
		},
		{what: "the first line is the subject", data: `{"to": "ann@example.com", "text": "Hi\nthere"}`, want: sent, mailed: "ann", mail: "\nSubject: Hi\n"},
		{what: "a test goes to the sender", data: `{"text": "Hi", "belfry_test": true}`, want: "sent to MAIL_FROM", mailed: "shop"},
		{what: "no address", data: `{"text": "Hi", "to": null}`, want: "to is not one address"},
		{what: "two addresses", data: `{"text": "Hi", "to": "ann@example.com, bob@example.com"}`, want: "to is not one address"},
		{what: "two addresses, one with a name", data: `{"text": "Hi", "to": "ann@example.com, Bob <bob@example.com>"}`, want: "to is not one address"},
		{what: "a header in the address", data: `{"text": "Hi", "to": "ann@example.com\nBcc: bob@example.com"}`, want: "to is not one address"},
		{what: "no text", data: `{"text": null, "to": "ann@example.com"}`, want: "text is empty"},
		{what: "to be tried later", ann: "451 451", want: sent, mailed: "ann"},
		{what: "unknown", ann: "550", want: "refused ann@example.com: .*550"},
		{what: "a copy is to be tried later", data: toAnn + `"cc": "\"Lee, Bob\" <bob@example.com>; cy@example.com"}`, bob: "451 451", want: "sent to ann.*bob.*cy", mailed: "ann+cy bob", mail: "\nCc: bob@example.com, cy@example.com\n"},
		{what: "a copy is refused", data: toAnn + `"cc": ["bob@example.com"]}`, bob: "550", want: "refused bob@example.com", mailed: "ann"},
		{what: "a rerun tries only the refused one", data: toAnn + `"cc": "bob@example.com"}`, ann: "550", isRerun: true, want: "sent to ann", mailed: "bob ann"},
		{what: "a rerun is refused again", data: toAnn + `"cc": "bob@example.com"}`, ann: "550 551", isRerun: true, want: "refused ann@example.com: 551 no$", mailed: "bob"},
		{what: "a header in cc", data: toAnn + `"cc": "bob@example.com\nBcc: cy@example.com"}`, want: "cc is not one address"},
		{
			what: "attachments beside HTML", data: toAnn + `"html": "<b>Hi</b>"}`, files: `[valstorm.attach("März.csv", b"a\n"), valstorm.attach("a.eml", b"")]`,
			want: sent, mailed: "ann", mail: "(?s)multipart/mixed.*text/html.*text/csv.*M%C3%A4rz.csv.*\nYQo=\n.*octet-stream.*a.eml",
		},
		{what: "an attachment with other bytes", files: `{**valstorm.attach("a", b"a"), "sha256": "0" * 64}`, want: "cannot read attachment 1"},
		{what: "attachments that are too large", files: `[valstorm.attach("a", bytes(1 << 20))] * 26`, want: "more than 25 MiB"},
		{what: "HTML", data: toAnn + `"html": "<b>Hi</b>"}`, want: sent, mailed: "ann", mail: "(?s)multipart/alternative.*text/plain.*text/html.*<b>Hi</b>"},
		{what: "an attachment that is no file", data: toAnn + `"attachments": [{"name": "a.csv", "content": "a,b"}]}`, want: "attachment 1 is not a file reference"},
		{what: "a login beyond ASCII", login: "jürgen:grün@", want: sent, mailed: "ann"},
	} {
		c.check(t, "email-to")
	}
}

func TestTheSenderOfAMessageAddsNoRecipient(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	const passesOn = `{"rule": "form", "data_from": "message"}`
	const setsData = `{"rule": "form", "data_from": "rule"}`
	const withCopy = `{"to": "ann@example.com", "text": "Hi", "cc": "eve@example.com"}`

	for _, c := range []mailCase{
		{what: "a copy in the message", spec: passesOn, data: withCopy, mailed: "ann+bob", mail: "\ncc: eve@"},
		{what: "a deleted rule", spec: `{"data_from": "message"}`, data: withCopy, mailed: "ann+bob"},
		{what: "an item of an earlier release", spec: `{"rule": "form"}`, data: withCopy, mailed: "ann+bob"},
		{what: "a copy in the rule", spec: setsData, data: withCopy, mailed: "ann+bob+eve"},
		{what: "a file in the message", spec: passesOn, files: `valstorm.attach("a.csv", b"a")`, mailed: "ann+bob", mail: "text/csv"},
		{
			what: "unrelated fields", spec: passesOn, data: `{"subject": "Mine", "cc": "DE", "html": "<b>", "attachments": 2}`,
			mailed: "ann+bob", mail: "(?s)\nSubject: form\n.*\nsubject: Mine\ncc: DE\nhtml: <b>\nattachments: 2\n$",
		},
	} {
		c.check(t, "email")
	}

	mailCase{what: "a copy to a person's mail", spec: passesOn, data: withCopy, mailed: "ann"}.check(t, "email-to")
}

func TestAnAttachedTextHasItsCharset(t *testing.T) {
	t.Parallel()
	mailCase{
		what: "UTF-8 and Latin-1", files: `[valstorm.attach("a.txt", "ü".encode()), valstorm.attach("b.txt", b"\xfc")]`,
		mailed: "ann", mail: `(?s)"a.txt"\nContent-Type: text/plain; charset="utf-8"\n.*text/plain\n.*b.txt`,
	}.check(t, "email-to")
}

func TestAMailKeepsALineThatBeginsWithFrom(t *testing.T) {
	t.Parallel()
	for function, mailed := range map[string]string{"email": "ann+bob", "email-to": "ann"} {
		mailCase{
			what: function, data: `{"to": "ann@example.com", "text": "From Monday\n>From Ann\n.\nFrom nine", "html": "From <b>now</b>"}`,
			files: `valstorm.attach("a.txt", b"From a")`, mailed: mailed,
			mail: `(?s)\nFrom Monday\n>From Ann\n\.\nFrom nine\n.*\nFrom <b>now</b>\n.*\n` + base64.StdEncoding.EncodeToString([]byte("From a")),
		}.check(t, function)
	}
}

func TestAnAddressBeyondASCIINeedsSMTPUTF8(t *testing.T) {
	t.Parallel()
	const data = `{"to": "zoë@example.com", "text": "From Monday"}`

	mailCase{what: "with it", data: data, extension: "SMTPUTF8", mailed: "zoë", mail: "(?s)\nTo: zoë@example.com\n.*\nFrom Monday"}.check(t, "email-to")
	mailCase{what: "without it", data: data, want: "lacks what this mail needs: .*SMTPUTF8"}.check(t, "email-to")
}
