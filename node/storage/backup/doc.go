// Package backup writes and reads backups of Belfry.
//
//	a running Belfry ── Sender ──┐
//	                             ├─▶ Write ─▶ file ─▶ Open ─▶ File.Fill ─▶ new streams
//	a stopped node ── Stopped ───┘                     └─────▶ File.Verify
//
// A backup is one tar file. The folder of a stream is what "nats stream backup" writes.
//
//	belfry.json                  the Manifest
//	BELFRY_EVENTS/backup.json    the settings and the state of the stream
//	BELFRY_EVENTS/stream.tar.s2  its messages
//	BELFRY_FILES/…               the same for the files of runs, if there are any
//	BELFRY_LOGS/…                the same for the output of functions
//	SHA256SUMS                   of all files above, as sha256sum prints them
package backup
