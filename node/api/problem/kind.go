package problem

// Kind is a class of problems. Its name is part of the API and a label of a metric, so it never changes.
type Kind int

// The kinds. describe has their names and meanings.
const (
	NotReady Kind = iota
	StatusIncomplete
	MemberDown
	MemberLost
	JoinStalled
	MembershipChange
	ReplicasBehind
	Network
	ClockOffset
	ClockBehind
	DiskLow
	DiskFills
	StorageFailed
	StoreUnwritable
	SchedulerFailed
	PruningBlocked
	StreamPurged
	NoExecutor
	RecoveryMode
	Drained
	SettingsDiffer
	SecretsKey
	CertificateExpired
	Backup
	ReloadFailed
	Other // stays last
)

type description struct{ name, meaning string }

func (k Kind) describe() description {
	return [Other + 1]description{
		NotReady:           {"not_ready", "The node is not ready, and no other kind says why. For example, it is starting, or knows no leader."},
		StatusIncomplete:   {"status_incomplete", "The event stream or the scheduler did not respond, so other problems may be missing."},
		MemberDown:         {"member_down", "A member does not respond."},
		MemberLost:         {"member_lost", "Too many members have lost their data directories."},
		JoinStalled:        {"join_stalled", "A joining node has stopped, or does not become ready."},
		MembershipChange:   {"membership_change", "The removal of a node takes long, or a stream is being copied to further nodes."},
		ReplicasBehind:     {"replicas_behind", "Some replicas of the event stream are not current."},
		Network:            {"network", "A member cannot reach some of the others."},
		ClockOffset:        {"clock_offset", "The clocks of the members differ."},
		ClockBehind:        {"clock_behind", "A clock is behind the event log, or retries wait because it was ahead."},
		DiskLow:            {"disk_low", "A disk is full or almost full."},
		DiskFills:          {"disk_fills", "A disk will be full within three days."},
		StorageFailed:      {"storage_failed", "The NATS server of a node has stopped storing."},
		StoreUnwritable:    {"store_unwritable", "A node cannot write its store, and keeps all items in memory."},
		SchedulerFailed:    {"scheduler_failed", "A scheduler has stopped, is rebuilding its store, or has found a fault in the event log."},
		PruningBlocked:     {"pruning_blocked", "The leader cannot prune history that is past the retention."},
		StreamPurged:       {"stream_purged", "Another program has purged the event stream."},
		NoExecutor:         {"no_executor", "Runs wait in a pool without an executor."},
		RecoveryMode:       {"recovery_mode", "Recovery mode is on."},
		Drained:            {"drained", "The whole cluster is drained."},
		SettingsDiffer:     {"settings_differ", "The settings of the members differ."},
		SecretsKey:         {"secrets_key", "A member cannot decrypt some secrets with its secrets.key."},
		CertificateExpired: {"certificate_expired", "The node's certificate has expired."},
		Backup:             {"backup", "A scheduled backup has failed or is overdue, or old ones cannot be deleted."},
		ReloadFailed:       {"reload_failed", "The last reload of an executor has failed, so it still has its earlier code and variables."},
		Other:              {"other", "A member of another release reports a problem whose kind this node does not know."},
	}[k]
}

// Kinds lists all kinds.
func Kinds() (all []Kind) {
	for kind := range Other + 1 {
		all = append(all, kind)
	}
	return all
}

// String returns the name, such as disk_low.
func (k Kind) String() string { return k.describe().name }

// Meaning explains the kind, for the reference.
func (k Kind) Meaning() string { return k.describe().meaning }

func kindNamed(name string) Kind {
	for kind := range Other {
		if kind.String() == name {
			return kind
		}
	}
	return Other
}
