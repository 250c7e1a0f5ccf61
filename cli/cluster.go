package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/node/api"
)

func clusterVerbs() verb {
	return group("cluster", "nodes and executors, and their state", verb{
		name: "status", usage: "show nodes, executors, the event stream and limits",
		example: "belfry cluster status",
		flags: []cli.Flag{
			textFlag("http", "HTTP `ADDRESS` of the node to ask, for example while it starts (default: NATS and, without --nats, then "+defaultHTTPAddr+")"),
			localFlag(),
			boolFlag("check", "exit with status 1 if the cluster has a problem, or the answer is partial"),
		},
		do: func(ctx context.Context, s *session) error {
			raw, err := clusterStatus(ctx, s)
			if err != nil {
				return err
			}
			err = printAnswer(s, raw, func(status api.ClusterStatus) error {
				return s.term.print(insecureLine(s.term, status), statusText(status, s.term.now()))
			})
			if err != nil || !s.line.flags.Bool("check") {
				return err
			}
			status, err := decode[api.ClusterStatus](raw)
			if err == nil && (status.Partial || len(status.Problems) > 0) {
				err = errors.New("the cluster is not in order: see the problems and notes of its status")
			}
			return err
		},
	}, clusterKeyVerb(), initVerb(), joinVerb(), removeVerb(), transferVerb(), resumeVerb(), reloadVerb())
}

// insecureLine warns of --insecure, in red on a terminal. It is no problem for --check, because the operator has chosen it.
func insecureLine(term *terminal, status api.ClusterStatus) string {
	if !status.Insecure {
		return ""
	}
	return term.shown("\x1b[31minsecure  everybody who reaches this Belfry may do everything, and nothing is encrypted: close it with \"belfry cluster key\"\x1b[0m") + "\n\n"
}

// problems shows what is wrong and what goes on, before the tables.
func problems(status api.ClusterStatus) string {
	var rows [][]string
	if status.Partial {
		rows = append(rows, []string{"note", fmt.Sprintf("only node %s has answered: what it knows of the others may be out of date", status.Node)})
	}
	for _, problem := range status.Problems {
		rows = append(rows, []string{"problem", problem})
	}
	for _, note := range status.Notes {
		rows = append(rows, []string{"note", note})
	}
	if len(rows) == 0 {
		return ""
	}
	return align(rows) + "\n"
}

func statusText(status api.ClusterStatus, now time.Time) string {
	stream, limits := status.Stream, status.Limits
	rows := [][]string{
		{"stream", "messages", strconv.FormatUint(stream.Messages, 10)},
		{"", "bytes before compression", strconv.FormatUint(stream.Bytes, 10)},
		{"", "last sequence", strconv.FormatUint(stream.LastSeq, 10)},
		{"", "replicas", strconv.Itoa(stream.Replicas)},
		{"", "leader", truncate(stream.Leader, cellWidthMax)},
	}
	if stream.MetaLeader != "" {
		rows = append(rows, []string{"", "meta leader", truncate(stream.MetaLeader, cellWidthMax)})
	}
	rows = append(rows, historyRows(status.History, now)...)
	rows = append(rows, restoreRows(status, now)...)
	rows = append(rows, tokenlessRows(status.WithoutToken, now)...)
	head := "items"
	for _, status_ := range []api.Status{api.Queued, api.Processing, api.Completed, api.Failed, api.Canceled} {
		rows = append(rows, []string{head, string(status_), strconv.Itoa(status.Items[status_])})
		head = ""
	}
	rows = append(rows,
		[]string{"limits", "bytes of a request", strconv.Itoa(limits.RequestBytes)},
		[]string{"", "bytes of data", strconv.Itoa(limits.DataBytes)},
		[]string{"", "bytes of code", strconv.Itoa(limits.CodeBytes)},
		[]string{"", "bytes of a result", strconv.Itoa(limits.ResultBytes)},
		[]string{"", "bytes of output", strconv.Itoa(limits.OutputBytes)},
		[]string{"", "items of create-many", strconv.Itoa(limits.CreateMany)},
		[]string{"", "records of a page", strconv.Itoa(limits.PageRecords)},
		[]string{"", "bytes of a page", strconv.Itoa(limits.PageBytes)},
	)
	return problems(status) + "leader  " + truncate(status.Leader, cellWidthMax) + "\n\n" +
		table(nodeColumns(), status.Nodes, true) + "\n" + table(executorColumns(), status.Executors, true) + "\n" + align(rows)
}

// tokenlessRows name the clients that closing this Belfry would lock out.
func tokenlessRows(clients []api.Tokenless, now time.Time) (rows [][]string) {
	head := "no token"
	for _, c := range clients {
		when := formatSpan(max(0, now.Sub(c.Last.Std()))) + " ago"
		if c.Connected {
			when = "connected"
		}
		rows = append(rows, []string{head, truncate(cmp.Or(c.Name, "without a name"), cellWidthMax), fmt.Sprintf("%s from %s to %s, %s", c.Door, c.Host, c.Node, when)})
		head = ""
	}
	return rows
}

func nodeColumns() []column[api.NodeStatus] {
	return []column[api.NodeStatus]{
		{"NODE", func(n api.NodeStatus) string { return n.Name }},
		{"ROLE", func(n api.NodeStatus) string { return n.Role }},
		{"ALIVE", func(n api.NodeStatus) string { return yesNo(n.Alive) }},
		{"PARTITIONS", func(n api.NodeStatus) string { return strconv.Itoa(n.Partitions) }},
		{"NATS", func(n api.NodeStatus) string { return n.NATS }},
		{"RAFT", func(n api.NodeStatus) string { return n.Raft }},
		{"HTTP", func(n api.NodeStatus) string { return n.HTTP }},
		{"VERSION", func(n api.NodeStatus) string { return n.Version }},
		{"TZDATA", func(n api.NodeStatus) string { return n.TZData }},
	}
}

func executorColumns() []column[api.ExecStatus] {
	return []column[api.ExecStatus]{
		{"EXECUTOR", func(e api.ExecStatus) string { return e.Name }},
		{"POOL", func(e api.ExecStatus) string { return e.Pool }},
		{"ALIVE", func(e api.ExecStatus) string { return yesNo(e.Alive) }},
		{"BUSY", func(e api.ExecStatus) string { return strconv.Itoa(e.Busy) + "/" + strconv.Itoa(e.Slots) }},
		{"PYTHON", func(e api.ExecStatus) string { return e.Python }},
	}
}
