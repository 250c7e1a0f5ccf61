package auditcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

func auditSeal() cmdkit.Command {
	return cmdkit.Command{
		Name: "seal", Usage: "print the log checksum, which audit verify --seal can check later",
		Example: "belfry audit seal",
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			c, err := s.Conn.Client(ctx)
			if err != nil {
				return err
			}
			seal, err := c.AuditSeal(ctx)
			switch {
			case err != nil:
				return err
			case s.JSON:
				return s.Term.PrintJSON(fmt.Appendf(nil, `{"seal":%q}`, seal))
			}
			return s.Term.Print(render.Printable(seal) + "\n")
		},
	}
}

type verifyOptions struct {
	id    string
	seals []string
}

func auditVerify() cmdkit.Command {
	var opts verifyOptions
	return cmdkit.Command{
		Name: "verify", Usage: "check the whole log against Belfry's guarantees",
		Example: "belfry audit verify",
		Flags: bind.Flags{
			bind.String(&opts.id, "id", "continue with the verification `ID`, or show its result"),
			bind.Strings(&opts.seals, "seal", "also check that the log is unchanged up to `SEQ:HASH`, a checksum from audit seal"),
		},
		Run: opts.run,
	}
}

func (o *verifyOptions) run(ctx context.Context, s *cmdkit.Session) error {
	c, err := s.Conn.Client(ctx)
	if err != nil {
		return err
	}

	id := o.id
	verdict, err := o.verify(ctx, c, func(v api.AuditVerdict) {
		id = v.ID
		if !s.JSON {
			s.Term.Note("%d of %d commits, %d events, %d violations", v.Checked, v.LastSeq, v.Events, v.ViolationCount)
		}
	})
	switch {
	case errors.Is(err, context.Canceled) && id != "":
		return fmt.Errorf("interrupted: the verification continues, see belfry audit verify --id %s", id)
	case err != nil:
		return err
	}

	if s.JSON { // as Belfry sends it
		err = cmdkit.AskAndPrint(ctx, s, "audit", "verify", api.AuditVerify{ID: verdict.ID}, s.Term.PrintJSON)
	} else {
		err = s.Term.Print(verdictText(verdict))
	}
	return cmp.Or(err, verdictError(verdict))
}

func (o *verifyOptions) verify(ctx context.Context, c *client.Client, progress func(api.AuditVerdict)) (api.AuditVerdict, error) {
	switch {
	case len(o.seals) == 0:
		return c.VerifyAudit(ctx, o.id, progress)
	case len(o.seals) > 1:
		return api.AuditVerdict{}, api.Errorf(api.Invalid, "seal", "a verification checks one log checksum: run the command once for each --seal")
	case o.id != "":
		return api.AuditVerdict{}, api.Errorf(api.Invalid, "seal", "--seal begins a new verification: leave out --id")
	}
	return c.VerifySeal(ctx, o.seals[0], progress)
}

// verdictText shows the violations, the events around the first one, and what was checked.
func verdictText(v api.AuditVerdict) string {
	var text strings.Builder
	for _, x := range v.Violations {
		fmt.Fprintf(&text, "%8s  %-2s  %s\n", sequence(x.Seq), render.Printable(x.Property), render.Printable(x.Text))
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
		rows = append(rows, []string{"seal", render.Printable(v.Seal)})
	}
	for _, note := range v.Notes {
		rows = append(rows, []string{"note", render.Printable(note)})
	}
	rows = append(rows,
		[]string{"took", (time.Duration(v.TookMS) * time.Millisecond).String()},
	)
	return text.String() + around(v.Around) + render.Align(rows)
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
			text += part.mark + render.Printable(line) + "\n"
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
		parts = append(parts, render.Printable(status)+" "+strconv.Itoa(counts[status]))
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
		return fmt.Errorf("the log does not match the checksum: copy the data directory, and compare its events with those of a backup")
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
