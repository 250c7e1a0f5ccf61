package eventlog

// Applied says which file of a project owns a record, and what belfry apply last did to it.
type Applied struct {
	Project string `json:"project"` // the name of the project
	File    string `json:"file"`    // below the project's directory, with slashes
	// Was has the last names that the files have given the record before. So an older commit finds it again.
	Was []string `json:"was,omitzero"`
	// Sent has a hash of each field of the file, and Stored a hash of each field of the record that is not empty. Both are
	// needed, since Belfry rewrites values: 90s becomes 1m30s.
	Sent   map[string]string `json:"sent,omitzero"`
	Stored map[string]string `json:"stored,omitzero"`
	// Pruned says that the record is gone from the files, and stays only while open work or another record needs it.
	Pruned bool `json:"pruned,omitzero"`
}
