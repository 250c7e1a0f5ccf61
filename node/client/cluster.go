package client

import (
	"context"

	"github.com/belfryhq/belfry/node/api"
)

// ClusterStatus returns the nodes, the executors, the event stream and the limits.
func (c *Client) ClusterStatus(ctx context.Context) (api.ClusterStatus, error) {
	return call[api.ClusterStatus](ctx, c, "cluster", "status", struct{}{})
}

// Executors returns the executors with the runs that they execute now.
func (c *Client) Executors(ctx context.Context, in api.ExecutorsInput) (api.Executors, error) {
	return call[api.Executors](ctx, c, "cluster", "executors", in)
}

// RemoveNode removes a node from the cluster for good. It returns when the cluster has agreed, and the
// removal then continues by itself. Repeat it to see the progress. The node is removed when ClusterStatus
// no longer lists it.
func (c *Client) RemoveNode(ctx context.Context, name string) (api.Removal, error) {
	return call[api.Removal](ctx, c, "cluster", "remove", api.ClusterRemove{Name: name})
}

// TransferLead makes another node the leader of Raft, any if to is "", and returns its name.
func (c *Client) TransferLead(ctx context.Context, to string) (api.Transferred, error) {
	return call[api.Transferred](ctx, c, "cluster", "transfer", api.ClusterTransfer{To: to})
}

// RecordBackup notes that a backup is complete. Status and metrics tell its age from then on.
func (c *Client) RecordBackup(ctx context.Context, backup api.RecordBackup) error {
	_, err := call[api.RecordBackup](ctx, c, "cluster", "record_backup", backup)
	return err
}

// ResumeCluster ends the hold after a restore, and runs or skips what is overdue. A skip continues after it has returned.
// Without a hold, the error is illegal_transition.
func (c *Client) ResumeCluster(ctx context.Context, in api.ClusterResume) (api.Resumed, error) {
	return call[api.Resumed](ctx, c, "cluster", "resume", in)
}

// ClusterSettings returns the flags of a member whose settings most members share. It needs a superuser.
func (c *Client) ClusterSettings(ctx context.Context) (api.ClusterSettings, error) {
	return call[api.ClusterSettings](ctx, c, "cluster", "settings", api.ReadInput{})
}

// ReloadCluster has all executors and nodes reread their variables, and retires the warm workers. It interrupts no run. The
// error is nil also if some have not reloaded: check Complete.
func (c *Client) ReloadCluster(ctx context.Context) (api.Reloaded, error) {
	return call[api.Reloaded](ctx, c, "cluster", "reload", struct{}{})
}
