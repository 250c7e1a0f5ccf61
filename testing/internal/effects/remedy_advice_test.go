package effects_test

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

const (
	confirmFlag    = " --repeat"
	rerunAllFailed = "belfry run retry-many --status Failed --keep-steps --yes"
	usageStatus    = 2
)

var (
	// A remedy fills its line. In a sentence, a command ends before the first ordinary word. So all names have a digit.
	printedCommand = regexp.MustCompile(`remedy: +(.+)|(belfry [a-z]+ [a-z-]+(?: (?:--(?:overdue|overlap|status) \w+|--[a-z-]+|[A-Z]+\b|\S*\d(?:\S*[\w'])?))+)`)
	placeholder    = regexp.MustCompile(` [A-Z]+( |$)`)
	onlyReads      = regexp.MustCompile(`^belfry (audit|\w+ (list|get|logs|ledger)|trigger backfill \S+ --wait$)|--help`)
	batchID        = regexp.MustCompile(`retried .* --batch (\w+)`)
	runID          = regexp.MustCompile(`run_\w+`)
)

// adviceIn returns the complete commands in an output that change something.
func adviceIn(output string) (commands []string) {
	for _, match := range printedCommand.FindAllStringSubmatch(output, -1) {
		command := match[1] + match[2]
		if !placeholder.MatchString(command) && !onlyReads.MatchString(command) {
			commands = append(commands, command)
		}
	}
	return commands
}

func TestTheOperatorFindsAdvice(t *testing.T) {
	for output, want := range map[string][]string{
		"  remedy:  belfry trigger resume t1 && belfry run cancel r1\n":  {"belfry trigger resume t1 && belfry run cancel r1"},
		"belfry trigger backfill pay1 --cancel ends it":                  {"belfry trigger backfill pay1 --cancel"},
		"use belfry run retry run_1A --once, or belfry run resolve r_2.": {"belfry run retry run_1A --once", "belfry run resolve r_2"},
		"see belfry run list --batch b1, then belfry run retry RUN":      nil,
	} {
		if got := adviceIn(output); !slices.Equal(got, want) {
			t.Errorf("%q advises %q, want %q", output, got, want)
		}
	}
}

// enter types a command line into the CLI, and remembers the advice in its output. No argument may contain a space.
func (o *operator) enter(line string) (output string, succeeded bool) {
	for command := range strings.SplitSeq(line, " && ") {
		words := strings.Fields(strings.ReplaceAll(command, "'", ""))
		output, succeeded = o.belfry(words[1:]...)
		if !succeeded {
			break
		}
	}
	return output, succeeded
}

func (o *operator) belfry(args ...string) (output string, succeeded bool) {
	o.note("$ belfry", strings.Join(args, " "))
	stdout, stderr, status := o.node.process.Belfry(args...)
	output = stdout + stderr
	o.note("output", output)

	if status == usageStatus {
		o.finding(ruleAdvice, "belfry %s: %s", strings.Join(args, " "), output)
	}
	for _, command := range adviceIn(output) {
		o.remember(command)
	}
	return output, status == 0
}

func (o *operator) remember(command string) {
	// Resolving each failure at once would leave little to rerun.
	if strings.HasPrefix(command, "belfry run resolve") && o.chance(75) {
		return
	}

	if !slices.Contains(o.pending, command) {
		o.pending = append(o.pending, command)
	}
}

func (o *operator) readFailures() { o.enter("belfry run failures --overdue-after 1s") }

// readLedger takes a missing row as the advice that the manual gives for it.
func (o *operator) readLedger() {
	s := o.drawSchedule()
	o.enter("belfry trigger ledger " + s.name + " --from " + firstDay)

	row, found := o.drawMissing(s)
	if found {
		oneTime := "belfry trigger backfill " + s.name + " --missing --from " + row.Time.String() + " --to " + row.Time.String()
		o.remember(pick(o.model, oneTime, o.backfillMissing(s)))
	}
}

func (o *operator) followPending() {
	if len(o.pending) == 0 {
		pick(o.model, o.readFailures, o.readLedger)()
	}

	command := pick(o.model, o.pending...)
	if command == "" {
		return
	}

	o.pending = slices.DeleteFunc(o.pending, func(other string) bool { return other == command })
	o.stale = append(o.stale, command)
	o.follow(command)
}

func (o *operator) followStale() {
	if command := pick(o.model, o.stale...); command != "" {
		o.follow(command)
	}
}

// followManual types a command that the manual calls safe to repeat.
func (o *operator) followManual() {
	commands := []string{rerunAllFailed, "belfry run retry-many --ended-since 12h --keep-steps --yes", "belfry run retry-many --ended-since 12h --yes"}
	if run := o.drawRun(pick(o.model, api.Failed, api.Canceled)); run != "" {
		commands = append(commands, "belfry run retry "+run+" --keep-steps")
	}

	o.follow(pick(o.model, commands...))
}

// follow types advice. If Belfry asks for a confirmation, the operator sometimes gives it.
func (o *operator) follow(command string) {
	command = strings.ReplaceAll(command, confirmFlag, "")
	output, succeeded := o.enter(command)

	if batch := batchID.FindStringSubmatch(output); batch != nil {
		for _, rerun := range o.listRuns(fields{"batch": batch[1]}) {
			o.note(noteCautious, rerun.ID)
		}
	}

	if !succeeded && strings.Contains(command, "trigger backfill") && strings.Contains(output, confirmFlag) && o.chance(50) {
		o.confirm(command)
	}
}

// confirm reads which runs a backfill names, and accepts that it repeats their work.
func (o *operator) confirm(backfill string) {
	o.awaitIdle()
	backfill = strings.ReplaceAll(backfill, " --wait", "")
	question, succeeded := o.enter(backfill + " --dry-run -o json")
	if !succeeded {
		return
	}

	var preview struct {
		Doubts []api.Doubt `json:"doubts"`
	}
	o.node.must(json.UnmarshalDecode(jsontext.NewDecoder(strings.NewReader(question)), &preview))
	for _, doubt := range preview.Doubts {
		if strings.Contains(doubt.Reason, "same day") {
			o.note(noteSameDay, dueTimeName(dailyName, doubt.Time.Std()))
		}
	}

	for _, run := range runID.FindAllString(question, -1) {
		o.note(noteConfirmed, run)
	}
	o.enter(backfill + confirmFlag)
}
