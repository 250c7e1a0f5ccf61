// Package servercmd implements the commands that run a node, an executor or Python on this machine.
package servercmd

// JudgeWord is the only argument of the process that checks the event log for a node (see package verify). It is no command
// for people, so no help shows it.
const JudgeWord = "judge"
