// Package blocks reads the files of a JetStream stream while no server runs on
// them, and prepares them for the next server.
//
// A server that opens a stream cuts a file at its first bad record, and deletes
// the whole stream if it cannot open one of its files. So a node reads the files
// first, and starts the server only on a stream that is whole.
//
//	DIR/meta.inf     the stream's settings, as JSON
//	DIR/meta.sum     their checksum
//	DIR/msgs/N.blk   the messages, in blocks of some 8 MB, in the order of their numbers
//	DIR/__new_msgs__   what an interrupted purge leaves of msgs, if there is a block in it
//	DIR/msgs/index.db  what the server remembers of them; it rebuilds one that is stale, missing or damaged
//
// A block is a row of records:
//
//	length 4 | sequence 8 | time 8 | subject's length 2 | subject | [headers' length 4 | headers] | message | checksum 8
//
// Numbers are little endian. The length counts the whole record; its highest bit
// says that there are headers. The checksum is a HighwayHash-64 of sequence, time,
// subject, headers and message, under a key made of the stream's and the block's
// name.
//
// A purge removes whole blocks. It writes the block with the new first message anew if that frees more than half of it. Otherwise
// it appends a tombstone for each purged message there: a record without content, whose sequence has a flag. So the files may
// begin before the stream does.
//
// If the stream's settings say so, the server compresses each block that is full. Plain
// blocks stay as they are, so a stream may have both kinds:
//
//	"cmp" | 1 | size of all records, as a varint | all records without the last checksum, as an S2 stream | the last checksum
//
// The index is a row of varints, except for its head, the subjects and the checksums. A block's times count from the stream's first:
//
//	11 | 4 | messages | bytes | first sequence | its time | last sequence | its time
//	subjects | for each: length | subject | messages | first block | last block
//	blocks | for each: number | bytes | first sequence | its time | last sequence | its time | deleted | with a time to live | schedules
//	last block | checksum of its last record 8 | checksum of the index 8
//
// A replica of a stream has a second part: the log of its Raft group, in blocks of the same kind.
// The stream's files are synced only when the group makes a snapshot, and the log has everything since then. After a
// power cut the newest messages may be only in the log, and the server stores them again.
//
//	STORE/jetstream/ACCOUNT/streams/STREAM/                    DIR, as above
//	STORE/jetstream/SYS/_js_/GROUP/msgs/N.blk                  the group's log
//	STORE/jetstream/SYS/_js_/GROUP/snapshots/snap.TERM.ENTRY   the last synced sequence at that entry
//	STORE/jetstream/SYS/_js_/GROUP/tav.idx                     the group's term and vote
//
// Encrypted blocks are not understood: Belfry's never are.
package blocks
