package crontab

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"strconv"
	"strings"
	"unicode"

	"github.com/belfryhq/belfry/exec/packages/script"
)

const (
	// jobsMax bounds the commands of a crontab. Large ones have some hundred.
	jobsMax = 10_000
	// lineBytesMax bounds a line. Vixie cron takes commands of 1,000 bytes.
	lineBytesMax = 16 << 10
	// variablesBytesMax bounds all lines with variables together, because each file repeats them.
	variablesBytesMax = 32 << 10
	// searchPath begins with cron's PATH. Some systems add the other directories.
	searchPath = "/usr/bin:/bin:/usr/sbin:/sbin:/usr/local/bin:/usr/local/sbin"
)

// Options say what a crontab itself does not.
type Options struct {
	File   string // its name in messages
	System bool   // a user stands before each command
	Zone   string // of the machine on which cron runs it
	// CheckZone refuses a value of CRON_TZ that Belfry would refuse.
	CheckZone func(name string) error
	// HomeOf returns the home directory of a user. "" stands for the owner of a crontab without a user column.
	HomeOf func(user string) string
	// Existing has the texts of the Python files in the project's directory, by their names.
	Existing map[string]string
	// NoUsers says that no line has a user, even if it seems so. It overrides System.
	NoUsers bool
}

// Import is what becomes of a crontab. Nothing in it has the text of a likely password.
type Import struct {
	Jobs     []Job    `json:"functions"`
	Read     []string `json:"read"`  // likely values of --read
	Write    []string `json:"write"` // likely values of --write
	Warnings []string `json:"warnings"`
}

// Job is a line with a command.
type Job struct {
	Line     int    `json:"line"`
	File     string `json:"file"`
	Schedule string `json:"cron_schedule"` // "" for @reboot
	Zone     string `json:"time_zone"`
	Exists   bool   `json:"exists"` // an earlier import has written the file
	Code     string `json:"-"`
}

// line is what the file of a job is made of.
type line struct {
	Job
	name, description, jitter string
	home                      string // of its user. HOME in variables replaces it
	command, input            text
	variables                 map[string]text
}

// reader holds what earlier lines mean for later ones.
type reader struct {
	Options
	result        Import
	number        int    // of the current line
	comment       string // directly above it
	cronZone      string
	jitter        string
	variables     map[string]text
	variableBytes int
	files         numbering
	imported      map[string][]string // the names of existing functions, by their origin
	secrets       numbering
	secretsInUse  map[string]bool // by existing files
	users         map[string]bool
	guess         userGuess
	paths         map[string]bool // true if a command writes there
}

var (
	assignment = regexp.MustCompile(`^["']?([A-Za-z_][\w.-]*)["']?[ \t]*=[ \t]*(.*?)[ \t]*$`)
	// mailOptions stand before the command in cronie and the BSDs. They concern mail, the log and overlap.
	mailOptions = regexp.MustCompile(`^(?:-[nqs]+[ \t]+)+`)
	timeField   = regexp.MustCompile(`^[\d*?][\d*,/-]*$`)
)

// Read reads a crontab in UTF-8. Its error names the file and the first wrong line.
func Read(content string, o Options) (Import, error) {
	r := reader{
		Options: o, files: numbering{}, secrets: numbering{}, users: map[string]bool{}, paths: map[string]bool{},
		variables: map[string]text{"SHELL": plain("/bin/sh"), "PATH": plain(searchPath), "TZ": plain(o.Zone)},
	}
	r.noteExisting()
	for written := range strings.SplitSeq(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(content), "\n") {
		r.number++
		if err := r.line(strings.TrimLeft(written, " \t")); err != nil {
			return Import{}, fmt.Errorf("%s:%d: %w", o.File, r.number, err)
		}
	}
	if len(r.result.Jobs) == 0 {
		return Import{}, fmt.Errorf("%s has no line with a command: give a crontab, such as the output of crontab -l", o.File)
	}
	r.checkUserColumn()
	r.result.Read, r.result.Write = sandboxPaths(r.paths)
	return r.result, nil
}

func (r *reader) warn(format string, args ...any) {
	r.result.Warnings = append(r.result.Warnings, fmt.Sprintf("%s:%d: ", r.File, r.number)+fmt.Sprintf(format, args...))
}

func (r *reader) line(written string) error {
	above := r.comment
	r.comment = ""
	switch {
	case strings.TrimSpace(written) == "":
		return nil
	case written[0] == '#':
		r.comment = written
		return nil
	case len(written) > lineBytesMax:
		return fmt.Errorf("the line has more than %d KiB: move the command into a script", lineBytesMax>>10)
	case strings.Contains(written, "\x00"):
		return errors.New("the line has a zero byte: give a crontab as plain text")
	}
	if character := script.Lookalike(written); character != "" {
		r.warn("the line has %s, unless you mean it", character)
	}
	if found := assignment.FindStringSubmatch(written); found != nil {
		if r.variableBytes += len(written); r.variableBytes > variablesBytesMax {
			return fmt.Errorf("the variables have more than %d KiB: move some into a script", variablesBytesMax>>10)
		}
		return r.variable(found[1], found[2])
	}
	if len(r.result.Jobs) == jobsMax {
		return fmt.Errorf("the crontab has more than %d commands: split it", jobsMax)
	}
	return r.job(written, above)
}

// variable sets a variable for all later lines. As in cron, $ and # are plain text in a value.
func (r *reader) variable(name, value string) error {
	if n := len(value); n > 1 && strings.Contains(`"'`, value[:1]) && value[n-1] == value[0] {
		value = value[1 : n-1]
	}
	switch {
	case name == "CRON_TZ":
		r.cronZone = value
		if value != "" && value != r.Zone {
			r.warn("crons differ: the schedules follow CRON_TZ, as in cronie, but Debian, Ubuntu and BusyBox ignore it: for their times, set time_zone to %s", r.Zone)
		}
		return r.CheckZone(cmp.Or(value, r.Zone))
	case name == "RANDOM_DELAY":
		minutes, err := strconv.Atoi(value)
		if err != nil || minutes < 0 || minutes > 24*60 {
			return errors.New("RANDOM_DELAY is out of range: write 0 to 1440 minutes")
		}
		r.jitter = strconv.Itoa(minutes) + "m"
		if minutes > 0 {
			r.warn("crons differ: the schedules follow RANDOM_DELAY, as in cronie, but Debian, Ubuntu and BusyBox ignore it: for their times, remove jitter")
		}
		return nil
	case name == "MAILTO" && value != "":
		r.warn("Belfry ignores MAILTO: it keeps the output with each run. For an e-mail after a failure, add a rule on belfry.feed.run.*.failed")
	case name == "TZ" && r.cronZone == "" && value != r.Zone:
		r.warn("TZ applies only to the commands, and the schedules stay in %s: to change their time zone too, set CRON_TZ", r.Zone)
	}
	r.variables[name] = r.hideValue(name, value)
	return nil
}

func (r *reader) job(written, comment string) error {
	schedule, rest, err := r.schedule(strings.TrimPrefix(written, "-")) // with -, cronie does not log the line
	if err != nil {
		return err
	}
	user, rest, err := r.cutUser(rest)
	if err != nil {
		return err
	}
	command, input := splitInput(mailOptions.ReplaceAllString(rest, ""))
	if strings.TrimSpace(command) == "" {
		return errors.New("the line has no command: write one after the schedule")
	}
	l := line{
		Job:    Job{Line: r.number, Schedule: schedule, Zone: cmp.Or(r.cronZone, r.Zone)},
		jitter: r.jitter, description: describe(comment), variables: maps.Clone(r.variables), home: r.HomeOf(user),
	}
	l.command, l.input = findSecrets(trimCommand(command)), findSecrets(input)
	r.name(&l)
	r.nameSecrets(l.name+"_SECRET", l.command, l.input)
	r.inspect(l)
	r.warnOfSharedSecrets(l)
	if l.Code, err = l.code(); err != nil {
		return err
	}
	r.result.Jobs = append(r.result.Jobs, l.Job)
	return nil
}

// trimCommand removes the spaces at the end of a command, unless a backslash makes one of them an argument.
func trimCommand(command string) string {
	trimmed := strings.TrimRight(command, " \t")
	if strings.HasSuffix(trimmed, `\`) {
		return command
	}
	return trimmed
}

func cutField(s string) (field, rest string) {
	if at := strings.IndexAny(s, " \t"); at >= 0 {
		return s[:at], strings.TrimLeft(s[at:], " \t")
	}
	return s, ""
}

// splitInput applies cron's %: the first one ends the command, and further ones end lines of its input. \% is a plain %.
func splitInput(s string) (command, input string) {
	parts, current := []string{}, []byte{}
	for n := 0; n < len(s); n++ {
		switch {
		case s[n] == '%':
			parts, current = append(parts, string(current)), current[:0]
		case s[n] == '\\' && n+1 < len(s):
			if n++; s[n] != '%' {
				current = append(current, '\\')
			}
			fallthrough
		default:
			current = append(current, s[n])
		}
	}
	parts = append(parts, string(current))
	if input = strings.Join(parts[1:], "\n"); input != "" && !strings.HasSuffix(input, "\n") {
		input += "\n"
	}
	return parts[0], input
}

// notProse matches comments that are disabled lines, or the heading of the columns.
var notProse = regexp.MustCompile(`^[\d*@|.-]|[=*]|\bdom\b`)

// describe makes a description of the comment above a line, unless it may have a password.
func describe(comment string) string {
	words := strings.FieldsFunc(strings.Trim(comment, "# \t"), func(c rune) bool {
		return c == ' ' || !unicode.IsPrint(c) && !unicode.Is(unicode.Join_Control, c)
	})
	s := strings.Join(words, " ")
	if len(s) > 200 || notProse.MatchString(s) || secretWord.MatchString(s) || len(findSecrets(s)) > 1 {
		return ""
	}
	return s
}

// numbering makes names unique.
type numbering map[string]int

// next returns the name itself the first time, and then adds 2, 3 and so on.
func (taken numbering) next(name, separator string) string {
	unique := name
	for taken[unique] > 0 {
		taken[name]++
		unique = name + separator + strconv.Itoa(taken[name])
	}
	taken[unique] = 1
	return unique
}
