package wire

import (
	"bytes"
	"encoding/json/jsontext"
	"slices"
	"time"
)

// Own has the fields of a RunSpec that differ between the attempts of one function and user. After the first of such
// attempts, messages have only these.
type Own struct {
	Run               string         `json:"run"`
	Attempt           int            `json:"attempt"`
	Source            Source         `json:"source"`
	ScheduledFor      time.Time      `json:"scheduled_for"`
	FirstScheduledFor time.Time      `json:"first_scheduled_for,omitzero"`
	TimeZone          string         `json:"time_zone,omitzero"`
	Key               string         `json:"key,omitzero"`
	Link              string         `json:"link,omitzero"`
	Count             int            `json:"count,omitzero"`
	MaxAttempts       int            `json:"max_attempts,omitzero"`
	Data              jsontext.Value `json:"data"`
	DataSecrets       []Secret       `json:"data_secrets,omitzero"`
	Steps             []Step         `json:"steps,omitzero"`
	KeepsCalls        bool           `json:"keeps_calls,omitzero"`
	Changes           Changes        `json:"changes,omitzero"`
	UnstartedClaims   int            `json:"unstarted_claims,omitzero"`
	Group             string         `json:"group,omitzero"`
	Origins           []string       `json:"origins,omitzero"`
	OriginsLeftOut    int            `json:"origins_left_out,omitzero"`
	Trace             Trace          `json:"trace,omitzero"`
	WorkID            string         `json:"work_id,omitzero"`
	EventTitle        string         `json:"event_title,omitzero"`
}

// Own returns what the attempt has of its own.
func (s *RunSpec) Own() Own {
	return Own{s.Run, s.Attempt, s.Source, s.ScheduledFor, s.FirstScheduledFor, s.TimeZone, s.Key, s.Link, s.Count, s.MaxAttempts, s.Data, s.DataSecrets, s.Steps, s.KeepsCalls, s.Changes, s.UnstartedClaims, s.Group, s.Origins, s.OriginsLeftOut, s.Trace, s.WorkID, s.EventTitle}
}

// With returns an attempt that is like s, with these own fields and without code, files and lock.
func (s RunSpec) With(o Own) RunSpec {
	s.Run, s.Attempt, s.Source, s.ScheduledFor, s.FirstScheduledFor, s.TimeZone = o.Run, o.Attempt, o.Source, o.ScheduledFor, o.FirstScheduledFor, o.TimeZone
	s.Key, s.Link, s.Count, s.MaxAttempts, s.Data, s.Steps = o.Key, o.Link, o.Count, o.MaxAttempts, o.Data, o.Steps
	s.DataSecrets = o.DataSecrets
	s.KeepsCalls = o.KeepsCalls
	s.Changes = o.Changes
	s.UnstartedClaims = o.UnstartedClaims
	s.Group = o.Group
	s.Origins = o.Origins
	s.OriginsLeftOut = o.OriginsLeftOut
	s.Trace = o.Trace
	s.WorkID = o.WorkID
	s.EventTitle = o.EventTitle
	s.Code, s.Files, s.Lock = "", "", ""
	return s
}

// Like says whether two attempts differ only in their own fields. It ignores code, files and lock, which the version names.
func (s *RunSpec) Like(other *RunSpec) bool {
	return s.Function == other.Function && s.FunctionName == other.FunctionName && s.Version == other.Version &&
		s.UserID == other.UserID && bytes.Equal(s.User, other.User) && s.Rule == other.Rule && s.AfterMS == other.AfterMS &&
		s.DataFrom == other.DataFrom && s.Task == other.Task && s.StartedBy == other.StartedBy && s.Warning == other.Warning &&
		s.TimeoutMS == other.TimeoutMS && s.MemoryLimit == other.MemoryLimit && s.CPULimitMS == other.CPULimitMS &&
		s.ProcessLimit == other.ProcessLimit && s.FileLimit == other.FileLimit && s.FileSizeLimit == other.FileSizeLimit &&
		s.OutputLimit == other.OutputLimit && s.HoldsOutput == other.HoldsOutput && s.Fresh == other.Fresh && s.Sandbox == other.Sandbox &&
		slices.Equal(s.Env, other.Env) && s.Rehearsal == other.Rehearsal && s.Shared == other.Shared && s.Slots == other.Slots &&
		s.RunsPerWorker == other.RunsPerWorker && s.BeganEarlier == other.BeganEarlier && s.Confidential == other.Confidential && s.EncryptsData == other.EncryptsData &&
		slices.Equal(s.RetryOn, other.RetryOn) && slices.Equal(s.NoRetryOn, other.NoRetryOn) && bytes.Equal(s.Failure, other.Failure) &&
		s.MayRedeliver == other.MayRedeliver && s.AppDigest == other.AppDigest && slices.Equal(s.OtherVersions, other.OtherVersions) &&
		s.Start == other.Start && s.KeepWorker == other.KeepWorker && s.StepTries == other.StepTries && s.KillAfterMS == other.KillAfterMS &&
		s.Limit == other.Limit && s.Recalled == other.Recalled && s.EncryptsResults == other.EncryptsResults && slices.Equal(s.Secrets, other.Secrets)
}
