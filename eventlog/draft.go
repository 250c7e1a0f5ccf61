package eventlog

// DraftVersion stands for the version of the code in the events of a run with a Draft.
const DraftVersion = -1

// levelDrafts is the first Schema with Draft. An earlier leader would run the saved code in its place.
const levelDrafts = 92

// Draft is unsaved code that one run executes in place of its function's version. It never changes.
type Draft struct {
	Code  string            `json:"code"`
	Files map[string]string `json:"files,omitzero"`
	Lock  string            `json:"lock,omitzero"`
}
