package api

// ClusterSettings is the response of cluster.settings. It describes a member whose settings most members share.
type ClusterSettings struct {
	Node    string     `json:"node"`     // the name of that member
	DataDir string     `json:"data_dir"` // the absolute path of its data directory
	Flags   []NodeFlag `json:"flags"`    // the flags that it was started with; none if a program embeds it
}

// NodeFlag is a flag on the command line of a node. A repeated flag has one for each value.
type NodeFlag struct {
	Name string `json:"name"` // the name of the flag, without dashes
	// Value is absent for a flag that takes none. In an address, PASSWORD or TOKEN stands for the secret.
	Value string `json:"value,omitzero"`
	Path  bool   `json:"path,omitzero"` // the value is an absolute path that must exist on the node's machine
	Own   bool   `json:"own,omitzero"`  // the flag concerns only this node, as its name does
}
