package backup

import "time"

// SetBatchBytes bounds what a consumer sends at once. Call it before the first backup.
func (s *Sender) SetBatchBytes(bytes int) { s.batchBytes = bytes }

// SetFilesReserved sets how long a caller may take to ask for the files. Call it before the first backup.
func (s *Sender) SetFilesReserved(d time.Duration) { s.filesReserved = d }
