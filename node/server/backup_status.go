package server

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/problem"
	"github.com/belfryhq/belfry/node/cluster/leader"
)

// backupProblem returns an error while a scheduled backup has failed or is overdue.
func (n *Node) backupProblem() error {
	if !n.phase.Started() || n.backups == nil {
		return nil
	}
	return n.backups.Problem()
}

// withBackupProblem adds the backupProblem to a member's heartbeat. It may last for days, so it replaces no other problem.
func (n *Node) withBackupProblem(c leader.Condition) leader.Condition {
	if err := n.backupProblem(); err != nil {
		c.Problem = strings.TrimPrefix(c.Problem+"; "+err.Error(), "; ")
		c.ProblemKinds = strings.TrimSpace(c.ProblemKinds + " " + problem.Backup.String())
		c.BackupMissing = n.backupMissing()
	}
	return c
}

// addBackupStatus adds the backupProblem of a single node. Having no backups is only a note, since the operator may
// rely on disk snapshots.
func (n *Node) addBackupStatus(st *api.ClusterStatus) {
	if err := n.backupProblem(); err != nil && n.cfg.Cluster == nil {
		problem.Add(st, problem.Backup, err.Error())
	}
	if n.phase.Started() {
		st.Notes = append(st.Notes, n.backupNotes()...)
	}
	if st.LastBackup == 0 && !st.Partial && n.cfg.BackupDir == "" {
		st.Notes = append(st.Notes, "no backup has been made: start a node with --backup-dir DIR to make one each day")
	}
}

// backupMissing returns leader.Condition.BackupMissing.
func (n *Node) backupMissing() int64 {
	if n.backupProblem() == nil {
		return 0
	}
	return max(n.backups.MissingSince().UnixMilli(), 0)
}

// backupAttention has an entry for each member whose scheduled backup has failed or is overdue.
func (n *Node) backupAttention() (entries []api.Attention) {
	missing := map[string]int64{}
	if keeper := n.keeper.Load(); keeper != nil {
		for _, member := range keeper.Status().Nodes {
			missing[member.Name] = member.BackupMissing
		}
	}
	missing[n.cfg.name()] = n.backupMissing()

	for _, name := range slices.Sorted(maps.Keys(missing)) {
		if missing[name] == 0 {
			continue
		}
		entries = append(entries, api.Attention{
			Kind: api.AttentionBackup, Reason: "missing", Count: 1, Since: eventlog.Time(missing[name]),
			Message: fmt.Sprintf("the scheduled backup of node %s has failed or is overdue", name), Remedy: "belfry cluster status",
		})
	}
	return entries
}
