// Package wire defines the messages that the leader (node/scheduler) and executors (exec)
// exchange over NATS: their subjects and their JSON.
//
//	executor                                                                     leader
//	   │ belfry.announce.<executor>    Heartbeat: attempts, window, each second ───▶ │
//	   │ ◀── belfry.exec.<executor>.ask      Ask: the epoch; answered by a Heartbeat │
//	   │ ◀── belfry.exec.<executor>.demand   Alive: the leader lives, each second    │
//	   │ ◀── belfry.run.<pool>.<executor>    Run: the attempts that a commit claims  │
//	   │ belfry.result.<executor>.<partition>    Report, again until it is stored ─▶ │
//	   │ ◀── belfry.exec.<executor>.stored   Stored: these reports are in the log    │
//	   │ ◀── belfry.exec.<executor>.cancel   Cancel: stop this attempt               │
//	   │ ◀── belfry.exec.<executor>.recall   Recall: hand back what has not begun    │
//	   │ belfry.schedule.<executor>.<partition>  CallbackRequest: item or step ────▶ │
//	   │ ◀── belfry.exec.<executor>.scheduled    CallbackReply: stored, or an error  │
//	   │ ◀── belfry.exec.<executor>.check    Check: does this code compile?          │
//	   │ ◀── belfry.exec.<executor>.reload   answered with Reloaded                  │
//	   │ ◀── belfry.exec.<executor>.taken    NameTaken: another executor has it      │
//	   │ belfry.logs.<executor>.…      chunks and checkpoints, for the log stream ─▶ │
//	   │ ◀── belfry.exec.<executor>.logged.…   the log stream has stored them        │
//	   │ ◀── belfry.run._output-<incarnation>.<executor>   OutputRequest of any node │
//
// The epoch grows with each election: it is the sequence of that event. Messages to an executor carry the epoch. The
// executor remembers the highest one, and ignores messages with a lower epoch, another
// stream or another incarnation.
//
// A window is how many attempts the leader may have open on an executor. Each heartbeat repeats it. So
// if a message is lost, the leader learns the window later, but no slot stays unused for good.
//
// Partitions stand in messages for the permissions of an external NATS.
package wire
