package datadir

// GrowDir is the folder in which "belfry cluster init" of release d5bd543 works, and GrowProgress is its file there.
// Open refuses a directory with this file.
//
// Deprecated: an unfinished init now sets Identity.Restoring.
const (
	GrowDir      = "cluster-init"
	GrowProgress = "progress.json"
)

// Lock locks an existing directory for this process, and does not check its content. Errors name flag, which gave the path.
//
// Deprecated: use OpenExisting, which also reads the identity.
func Lock(path, flag string) (*Dir, error) { return lockDir(path, flag) }
