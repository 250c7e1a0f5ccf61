package service

import (
	"context"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// seal answers audit.seal. It reads a snapshot, since the seal of a leader's state covers commits that may never be stored.
func (h *verifications) seal(ctx context.Context, r *request, _ api.AuditSeal) (any, error) {
	if err := h.reader.CatchUp(ctx, r.caller()); err != nil {
		return nil, err
	}
	var answer api.Seal
	err := h.scheduler.Query(ctx, func(v *projection.Snapshot) error {
		answer.Seal = v.History().Seal.String()
		return nil
	})
	return answer, err
}

// sealToCheck returns the seal of a request, or nil.
func (h *verifications) sealToCheck(ctx context.Context, in api.AuditVerify) (*eventlog.Seal, error) {
	if in.Seal == "" {
		return nil, nil
	}
	seal := new(eventlog.Seal)
	switch err := seal.UnmarshalText([]byte(in.Seal)); {
	case err != nil:
		return nil, api.Errorf(api.Invalid, "seal", "%v", err)
	case seal.Seq == 0:
		return nil, api.Errorf(api.Invalid, "seal", "the log checksum (seal) is of an empty log: give one that audit.seal has returned")
	case in.ID != "":
		return nil, api.Errorf(api.Invalid, "seal", "a log checksum (seal) begins a new verification: leave the id out")
	}
	if seal.Seq > h.scheduler.LastSeq() { // a node that is behind must not call the log shortened
		if err := h.reader.StrongRead(ctx); err != nil {
			return nil, err
		}
	}
	return seal, h.checkKept(ctx, seal)
}

// checkKept refuses a seal from before the beginning of history.
func (h *verifications) checkKept(ctx context.Context, seal *eventlog.Seal) error {
	if seal == nil {
		return nil
	}
	var first projection.Mark
	if err := h.scheduler.Read(ctx, func(s *projection.State) { first = s.History().First }); err != nil || seal.Seq >= first.Seq {
		return err
	}
	return api.Errorf(api.NotFound, "seal", "the log checksum (seal) is of sequence %d, and history begins at %s, at sequence %d: give a later one", seal.Seq, first.Time, first.Seq)
}
