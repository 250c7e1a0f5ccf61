package server

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	osexec "os/exec"
	"time"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/packages"
	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/cluster/broker"
	"github.com/belfryhq/belfry/node/cluster/membership"
	"github.com/belfryhq/belfry/node/service/runfiles"
	"github.com/belfryhq/belfry/node/storage/backup"
	"github.com/belfryhq/belfry/node/storage/datadir"
)

// Config configures a node.
type Config struct {
	// DataDir is the directory in which the node stores everything. Required.
	DataDir string
	// NATSAddr, HTTPAddr and RaftAddr are host:port. Addresses other than loopback need a cluster key, or Insecure.
	// They default to 127.0.0.1:4222, 127.0.0.1:8420 and 127.0.0.1:7420.
	NATSAddr, HTTPAddr, RaftAddr string
	// Advertise is the host at which others reach this one node. A member of a cluster is reached there at the ports of its
	// addresses, and needs it if one of them is a wildcard such as 0.0.0.0. A name that members share belongs in
	// AllowedHosts. Defaults to the host of each address.
	Advertise string
	// URL is the address of the web page as people type it, also behind a proxy. Links in messages to people begin with it.
	// Defaults to that of HTTPAddr.
	URL string
	// AllowedHosts are further host names under which callers reach the node, such as that of a load balancer. The HTTP
	// port accepts them, and Belfry's own certificate is valid for them. Defaults to none.
	AllowedHosts []string
	// TrustedProxies are the IP addresses or networks (CIDR) of reverse proxies. For their requests, the log and the
	// status name the caller in X-Forwarded-For. That grants no rights. Defaults to none.
	TrustedProxies []string
	// Login closes the Belfry: it makes cluster.key if the data directory has none. A first start on an address that others can
	// reach does so, too. A node with Cluster.Join never makes a key. Defaults to false.
	Login bool
	// ClusterKey is a file with the cluster key, which the node only reads. Defaults to cluster.key in DataDir.
	ClusterKey string
	// SecretsKey is a file with the key of stored secrets, which the node only reads. It may appear or change while the node
	// runs. Defaults to secrets.key in DataDir, which a single node makes on first use.
	SecretsKey string
	// ExecutorsKey is a file with the secret of executors, which the node only reads. All members need the same one.
	// Defaults to a secret that the nodes make themselves.
	ExecutorsKey string
	// Insecure lets other machines connect to a Belfry without a cluster key: without login and encryption. Defaults to false.
	Insecure bool
	// AllowLocalUsers lets every user of this machine connect without a token while authentication is off. Defaults to false:
	// on Linux, only the node's own user, root and functions may.
	AllowLocalUsers bool
	// OIDC lets people log in to the page at a provider of OpenID Connect. It needs URL and a cluster key. Defaults to none.
	OIDC *OIDCConfig
	// TLSCert and TLSKey are PEM files with the certificate that a closed Belfry shows to callers on other machines. The node reads
	// them again when they change. Default to Belfry's own certificate.
	TLSCert, TLSKey string
	// Cluster makes the node a member of a cluster. Defaults to a single node.
	Cluster *ClusterConfig
	// Restore is the backup with which a new cluster begins. Only one of its nodes has it. For a single node, call the function
	// Restore. The node closes it. Defaults to none.
	Restore *backup.File
	// BackupDir is the directory of scheduled backups, outside DataDir. The node creates it. Defaults to no scheduled backups.
	BackupDir string
	// BackupEvery is the interval of those backups. Defaults to 24 hours.
	BackupEvery time.Duration
	// BackupKeep is how many of its own backups the node keeps. Defaults to 7.
	BackupKeep int
	// MaxFileSize limits a file that a run attaches, in bytes. Defaults to 100 MiB.
	MaxFileSize int64
	// MaxFilesTotal limits all such files together, in bytes. Defaults to a quarter of the disk, at most 10 GiB.
	MaxFilesTotal int64
	// KeepFiles is how long such a file stays, unless its run is unfinished. Defaults to 30 days.
	KeepFiles time.Duration
	// Hold has a single node run nothing until cluster.resume, as after a restore. Defaults to false.
	Hold bool
	// Prefix is the first token of all subjects and, in capitals, the beginning of the streams' names.
	// Defaults to belfry.
	Prefix string
	// DontListen opens no port, so there is no HTTP. A program that embeds the node uses CallerConn.
	// Defaults to false.
	DontListen bool
	// NoExec starts the node without its own executor, and so without Python. Executors then run in
	// separate processes, or in the program that embeds the node: see ExecutorConn. Defaults to false.
	NoExec bool
	// Idle is the interval of periodic work, such as heartbeats. Other intervals are multiples of it.
	// With a longer one, the machine can sleep longer, but the node notices a crashed executor later: after
	// five intervals. Runs always start on time. Defaults to 1 s.
	Idle time.Duration
	// ExecutorTimeout is how long an executor that is only silent keeps its runs. It is at least five intervals of Idle.
	// Defaults to 60 of them.
	ExecutorTimeout time.Duration
	// CutGrace is how much history each cut leaves. With less than the default of ten minutes, a request that is repeated
	// after a cut may be carried out twice.
	CutGrace time.Duration
	// Python is the interpreter of the node's own executor. Defaults to python3.
	Python string
	// Sandbox is the level of the sandbox in which functions run: none, process, restricted or isolated.
	// Defaults to restricted, or the next level that the kernel allows, but see python.Config.NewInstallation.
	Sandbox string
	// FunctionEnv and FunctionSecrets are variables that functions can ask for by name. The values of
	// secrets are masked in the output of functions. Hooks check signatures with secrets, also with NoExec.
	FunctionEnv, FunctionSecrets map[string]string
	// MixedSecrets is python.Config.MixedSecrets.
	MixedSecrets bool
	// ReadVariables gives a reload new values for FunctionEnv and FunctionSecrets. Defaults to keeping them.
	ReadVariables func() (env, secrets map[string]string, err error)
	// WaitsForCluster is called by Start in a member of a cluster: with true when it begins to wait for other machines, and
	// with false when it has found the leader, before it copies and replays events. Defaults to doing nothing.
	WaitsForCluster func(waits bool)
	// StartProgress is called every few seconds while Start builds the store, with a line for people. Defaults to doing nothing.
	StartProgress func(text string)
	// Read and Write are absolute paths of files and directories that functions may use besides their own.
	// Functions can read those in Read, and also change those in Write. Default to none.
	Read, Write []string
	// Protected are files with secrets that the sandbox keeps from functions, besides DataDir and the key files of this
	// Config. Defaults to none.
	Protected []string
	// Packages says where the node's own executor gets the packages of functions, and where it keeps them.
	Packages packages.Config
	// App gives the node a second executor, for the tasks of this application. Slots applies to each. Defaults to none.
	App python.AppConfig
	// Slots is how many runs the node's own executor runs at a time. Defaults to automatic slots
	// (see exec.Config).
	Slots int
	// IdleConnected is how many idle workers of that executor may hold a connection. Defaults to that of python.Config.
	IdleConnected *int
	// Grace is how long Stop waits for the runs of that executor, and for those of others whose results only this node can
	// help to store. With NoGrace it does not wait. Runs of that executor that take longer start again. Defaults to 5 s.
	Grace   time.Duration
	NoGrace bool
	// Judge makes the command of a process that checks the event log for audit.verify: one that calls verify.Serve with its
	// standard input and output. Without it, audit.verify takes the memory of this process, without a limit.
	Judge func() *osexec.Cmd
	// VerifyMemory limits the memory of that process, in bytes. Defaults to a quarter of the machine's memory.
	VerifyMemory int64
	// Flags are those of the command that runs the node, without secrets. cluster.settings shows them to superusers, and they
	// have no other effect. Defaults to none.
	Flags []api.NodeFlag
	// Version of the program, a semantic version. Defaults to 0.0.0.
	Version string
	// RunObserver sees the output and the outcome of each attempt on the node's own executors. Optional.
	RunObserver exec.Observer
	// Logger defaults to slog.Default.
	Logger *slog.Logger
}

// ClusterConfig configures a member of a cluster.
type ClusterConfig struct {
	// Name of the node. No other node of the cluster may have it, or have had it before. Required.
	Name string
	// Addr is host:port at which the members' NATS servers connect to each other. Defaults to
	// 127.0.0.1:6222.
	Addr string
	// Join lists Raft addresses of members; the node's own may be among them.
	Join []string
	// Expect is the number of nodes that form a new cluster, when all of them have found each other. With
	// 0, the node joins an existing cluster. With 1, it forms a cluster alone, which needs External.
	Expect int
	// External is a NATS that the user runs. The node then ignores NATSAddr and Addr. By default each node
	// embeds a NATS server.
	External *ExternalConfig
	// Adopt has a new cluster go on with the streams on External, and hold as after a restore. Only one of its nodes has it.
	// Defaults to false.
	Adopt bool
	// ReplaceLost lets a node on an empty directory replace the member that has its Name. It joins as the next generation
	// of that name, such as n1-gen2, and the cluster removes the former one: see ErrRenamed. Defaults to false.
	ReplaceLost bool
	// RestoreOn names the node that restores a backup, if all nodes have the same settings. No cluster forms without
	// that backup: see AwaitBackup. Defaults to none.
	RestoreOn string
}

// ExternalConfig describes a NATS that the user runs.
type ExternalConfig = broker.ExternalConfig

// external returns the configuration of the external NATS, or nil if there is none.
func (c Config) external() *ExternalConfig {
	if c.Cluster == nil {
		return nil
	}
	return c.Cluster.External
}

// Name is the name of a single node and of its executor.
const Name = datadir.StandaloneName

// name returns the name of the node, which is also that of its executor.
func (c Config) name() string {
	if c.Cluster == nil {
		return Name
	}
	return c.Cluster.Name
}

// serviceName returns the name of this node for the API's service. It is empty in a single node, which forwards
// no requests.
func (c Config) serviceName() string {
	if c.Cluster == nil {
		return ""
	}
	return c.Cluster.Name
}

// identity returns the identity that this node's data directory must have.
func (c Config) identity() datadir.Identity {
	id := datadir.Identity{Mode: datadir.Standalone, Node: c.name(), External: c.external() != nil, Origin: c.origin(), Restoring: c.newStreamID()}
	if c.Cluster != nil {
		id.Mode = datadir.Clustered
	}
	id.Sandboxed = c.Cluster == nil && c.Restore == nil // a backup or other members may bring older functions
	if c.Prefix != string(api.DefaultPrefix) {
		id.Prefix = c.Prefix
	}
	return id
}

// Intervals, in units of Config.Idle.
const (
	// lowWaterIdles is how often the leader stores the length of the event stream in Raft.
	lowWaterIdles = 5
	// leaderIdles is how long the leader may be silent before an executor considers it dead.
	leaderIdles = 5
	// verifyMemoryMin is what a judge of a short log needs.
	verifyMemoryMin = 64 << 20
	// idleMin is the shortest Config.Idle. It keeps an idle node from using much processor time.
	idleMin = 100 * time.Millisecond
)

// scaled returns one of the cluster's timers for this node's Idle.
func (c Config) scaled(timer time.Duration) time.Duration { return clock.ScaleTimer(timer, c.Idle) }

// WithDefaults returns c with its empty fields set.
func (c Config) WithDefaults() Config {
	c.NATSAddr = cmp.Or(c.NATSAddr, "127.0.0.1:4222")
	c.HTTPAddr = cmp.Or(c.HTTPAddr, "127.0.0.1:8420")
	c.RaftAddr = cmp.Or(c.RaftAddr, "127.0.0.1:7420")
	c.Prefix = cmp.Or(c.Prefix, string(api.DefaultPrefix))
	c.Python = cmp.Or(c.Python, "python3")
	c.Version = cmp.Or(c.Version, "0.0.0")
	c.Idle = cmp.Or(c.Idle, time.Second)
	c.ExecutorTimeout = cmp.Or(c.ExecutorTimeout, c.scaled(clock.ExecutorTimeout))
	c.BackupEvery = cmp.Or(c.BackupEvery, 24*time.Hour)
	c.BackupKeep = cmp.Or(c.BackupKeep, 7)
	c.MaxFileSize = cmp.Or(c.MaxFileSize, runfiles.DefaultFileBytes)
	c.KeepFiles = cmp.Or(c.KeepFiles, runfiles.DefaultKeep)
	c.Logger = cmp.Or(c.Logger, slog.Default())
	if c.Cluster != nil && c.Cluster.Addr == "" {
		own := *c.Cluster
		own.Addr = "127.0.0.1:6222"
		c.Cluster = &own
	}
	return c
}

// Validate returns an error for the first invalid setting.
func (c Config) Validate() error {
	if c.DataDir == "" {
		return errors.New("a data directory is needed: name one with --data")
	}
	if err := c.validateAccess(); err != nil {
		return err
	}
	if err := c.validateOIDC(); err != nil {
		return err
	}
	if err := c.validateAllowedHosts(); err != nil {
		return err
	}
	if _, err := c.trustedProxies(); err != nil {
		return err
	}
	if c.Idle < idleMin {
		return fmt.Errorf("an idle interval of %s is too short: use %s or more", c.Idle, idleMin)
	}
	if least := c.scaled(clock.ExecutorGone); c.ExecutorTimeout != 0 && c.ExecutorTimeout < least {
		return fmt.Errorf("--executor-timeout %s is too short: use %s or more", c.ExecutorTimeout, least)
	}
	if !api.SubjectPrefix(c.Prefix).Valid() {
		return fmt.Errorf("--prefix %q cannot be used: give 1 to 32 of a-z, 0-9 and -, beginning with a letter or digit", c.Prefix)
	}
	if c.external() != nil {
		if err := c.external().Validate(); err != nil {
			return err
		}
	}
	if err := c.validateAddresses(); err != nil && !c.DontListen {
		return err
	}
	if err := c.Cluster.validate(c.advertised(c.RaftAddr)); err != nil {
		return err
	}
	if err := c.Cluster.validateIdentical(); err != nil {
		return err
	}
	switch {
	case c.Cluster == nil:
	case c.Cluster.Adopt && (c.Restore != nil || c.external() == nil):
		return errors.New("--adopt continues with the streams on an external NATS: name it with --nats, and leave --restore out")
	case c.origin() != "" && c.Cluster.Expect == 0:
		return errors.New("--restore and --adopt begin a new cluster: give --bootstrap-expect")
	}
	if c.Cluster != nil {
		for _, addr := range c.Cluster.Join {
			if err := validateListener(addr); err != nil {
				return fmt.Errorf("--join %s: %w", addr, err)
			}
		}
	}
	if c.Grace < 0 {
		return fmt.Errorf("--grace %s: use 0s or more", c.Grace)
	}
	if c.VerifyMemory < 0 || c.VerifyMemory > 0 && c.VerifyMemory < verifyMemoryMin {
		return fmt.Errorf("--verify-memory of %d bytes is too small: use %dMiB or more", c.VerifyMemory, verifyMemoryMin>>20)
	}
	if c.MaxFileSize < 0 || c.MaxFilesTotal < 0 || c.KeepFiles < 0 {
		return errors.New("--max-file-size, --max-files-total or --keep-files is negative: use a value above 0")
	}
	if c.Slots < 0 {
		return fmt.Errorf("--slots %d: use 1 or more", c.Slots)
	}
	return cmp.Or(c.validateApp(), c.validateBackups())
}

func (c *ClusterConfig) validate(raft string) error {
	switch {
	case c == nil:
		return nil
	case !membership.ValidName(c.Name):
		return fmt.Errorf("--name %q cannot be used: give 1 to 32 of a-z, 0-9 and -, beginning with a letter or digit", c.Name)
	case c.Name == Name:
		return fmt.Errorf("--name %s is that of a single node: choose another", Name)
	case c.Expect == 1 && c.External == nil:
		return errors.New("--bootstrap-expect 1: a cluster of one node needs an external NATS: name it with --nats, or run belfry up")
	case c.Expect == 1 && (len(c.Join) > 1 || len(c.Join) == 1 && c.Join[0] != raft):
		return errors.New("--bootstrap-expect 1 forms a cluster of this node alone: leave --join out")
	case c.Expect != 0 && c.Expect != 1 && c.Expect != 3 && c.Expect != 5:
		return fmt.Errorf("--bootstrap-expect %d: a cluster begins with 3 or 5 nodes", c.Expect)
	case c.Expect == 1:
		return nil
	case len(c.Join) == 0:
		return errors.New("a node needs other members: name their --raft-addr with --join")
	case c.Expect > len(c.Join)+1:
		return fmt.Errorf("--bootstrap-expect %d, and --join names %d: name all nodes that form the cluster", c.Expect, len(c.Join))
	case len(c.Join) == 1 && c.Join[0] == raft:
		return errors.New("--join names this node alone: name the --raft-addr of the others, too")
	}
	return nil
}
