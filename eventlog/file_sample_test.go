package eventlog_test

import "github.com/belfryhq/belfry/eventlog"

func fileSamples(head eventlog.RunAttempt) []payloadOf {
	const hash = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"
	head.UnstartedClaims = 1
	file := eventlog.File{ID: eventlog.FileID(head.Run, "report.csv", hash), Name: "report.csv", Size: 3, SHA256: hash}

	return []payloadOf{
		{eventlog.EntityItem, &eventlog.FileAttached{RunAttempt: head, File: file}},
		{eventlog.EntityRun, &eventlog.FileAttached{RunAttempt: head, File: file}},
	}
}
