package cli

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/node/api"
)

func auditSeal() verb {
	return verb{
		name: "seal", usage: "print the running hash of the log, for a later audit verify --seal",
		example: "belfry audit seal",
		do: func(ctx context.Context, s *session) error {
			c, err := s.conn.client(ctx)
			if err != nil {
				return err
			}
			seal, err := c.AuditSeal(ctx)
			switch {
			case err != nil:
				return err
			case s.line.json():
				return s.term.printJSON(fmt.Appendf(nil, `{"seal":%q}`, seal))
			}
			return s.term.print(printable(seal) + "\n")
		},
	}
}

func auditVerify() verb {
	return verb{
		name: "verify", usage: "check the whole log against Belfry's guarantees",
		example: "belfry audit verify",
		flags: []cli.Flag{
			textFlag("id", "continue with the verification `ID`, or show its result"),
			&cli.StringSliceFlag{Name: "seal", Usage: "also check that the log is unchanged up to `SEQ:HASH`, which audit seal has printed"},
		},
		do: func(ctx context.Context, s *session) error {
			c, err := s.conn.client(ctx)
			if err != nil {
				return err
			}
			id := s.line.flags.String("id")
			verify, of := c.VerifyAudit, id
			switch seals := s.line.flags.StringSlice("seal"); {
			case len(seals) > 1:
				return api.Errorf(api.Invalid, "seal", "a verification checks one seal: give a command for each")
			case len(seals) == 1 && id != "":
				return api.Errorf(api.Invalid, "seal", "--seal begins a new verification: leave out --id")
			case len(seals) == 1:
				verify, of = c.VerifySeal, seals[0]
			}
			verdict, err := verify(ctx, of, func(v api.AuditVerdict) {
				if id = v.ID; !s.line.json() {
					s.term.note("%d of %d commits, %d events, %d violations", v.Checked, v.LastSeq, v.Events, v.ViolationCount)
				}
			})
			switch {
			case errors.Is(err, context.Canceled) && id != "":
				return fmt.Errorf("interrupted: the verification goes on, see belfry audit verify --id %s", id)
			case err != nil:
				return err
			}
			if s.line.json() {
				raw, err := s.conn.ask(ctx, "audit", "verify", api.AuditVerify{ID: verdict.ID})
				if err != nil {
					return err
				}
				if err := s.term.printJSON(raw); err != nil {
					return err
				}
			} else if err := s.term.print(verdictText(verdict)); err != nil {
				return err
			}
			return verdictError(verdict)
		},
	}
}

// verdictText shows the violations, the events around the first one, and what was checked.
func verdictText(v api.AuditVerdict) string {
	var text strings.Builder
	for _, x := range v.Violations {
		fmt.Fprintf(&text, "%8s  %-2s  %s\n", sequence(x.Seq), printable(x.Property), printable(x.Text))
	}
	if more := v.ViolationCount - len(v.Violations); more > 0 {
		fmt.Fprintf(&text, "%8s  and %d more\n", "", more)
	}
	if len(v.Violations) > 0 {
		text.WriteString("\n")
	}
	rows := [][]string{{"log", v.Status}}
	if v.FirstSeq > 1 {
		rows = append(rows, []string{"begins at", fmt.Sprintf("sequence %d: earlier events are deleted and were not checked", v.FirstSeq)})
	}
	rows = append(rows,
		[]string{"last sequence", strconv.FormatUint(v.LastSeq, 10)},
		[]string{"commits", strconv.Itoa(v.Commits)},
		[]string{"events", strconv.Itoa(v.Events)},
		[]string{"items", byStatus(v.Items)},
		[]string{"runs", byStatus(v.Runs) + " (without the runs of items)"},
		[]string{"triggers", byStatus(v.Triggers)},
		[]string{"properties", strings.Join(v.Properties, " ")},
		[]string{"state", fmt.Sprintf("%d of %d sections compared", v.Compared, v.Sections)},
		[]string{"violations", strconv.Itoa(v.ViolationCount)},
	)
	if v.Seal != "" {
		rows = append(rows, []string{"seal", printable(v.Seal)})
	}
	for _, note := range v.Notes {
		rows = append(rows, []string{"note", printable(note)})
	}
	rows = append(rows,
		[]string{"took", (time.Duration(v.TookMS) * time.Millisecond).String()},
	)
	return text.String() + around(v.Around) + align(rows)
}

// around shows the events around the first violation.
func around(a *api.Around) string {
	if a == nil || len(a.Before)+len(a.At)+len(a.After) == 0 {
		return ""
	}
	text := "events around the first violation:\n"
	for _, part := range []struct {
		mark  string
		lines []string
	}{{"  ", a.Before}, {"> ", a.At}, {"  ", a.After}} {
		for _, line := range part.lines {
			text += part.mark + printable(line) + "\n"
		}
	}
	return text + "\n"
}

func sequence(seq uint64) string {
	if seq == 0 {
		return "-"
	}
	return strconv.FormatUint(seq, 10)
}

// byStatus formats counts, such as "Completed 7, Failed 1".
func byStatus(counts map[string]int) string {
	var parts []string
	for _, status := range slices.Sorted(maps.Keys(counts)) {
		parts = append(parts, printable(status)+" "+strconv.Itoa(counts[status]))
	}
	if len(parts) == 0 {
		return "none"
	}
	return strings.Join(parts, ", ")
}

// verdictError returns an error unless the verdict is clean.
func verdictError(v api.AuditVerdict) error {
	if v.Status == api.VerifyClean {
		return nil
	}
	if !slices.ContainsFunc(v.Violations, func(x api.Violation) bool { return x.Property != "P1" }) && len(v.Violations) > 0 {
		return fmt.Errorf("the log is correct, but this node's state differs from it: restart the node and verify again; report it with this output")
	}
	if slices.ContainsFunc(v.Violations, func(x api.Violation) bool { return x.Property == "H1" }) {
		return fmt.Errorf("the log differs from a seal: copy the data directory, and compare its events with those of a backup")
	}
	first := uint64(0)
	for _, x := range v.Violations {
		if x.Seq != 0 {
			first = x.Seq
			break
		}
	}
	return fmt.Errorf("the log violates Belfry's guarantees, first at sequence %s: copy the data directory, see belfry audit events --after %d, and report it with this output", sequence(first), first-min(first, 1))
}
