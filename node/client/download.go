package client

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"io"

	"github.com/belfryhq/belfry/node/api"
)

// RunFiles lists the files of a run, and those to which its result or its steps refer.
func (c *Client) RunFiles(ctx context.Context, run string) (api.RunFiles, error) {
	return call[api.RunFiles](ctx, c, "run", "files", api.GetOf("run", run))
}

// DownloadFile writes the file with an id, which is belfry_file of its reference, and checks its SHA-256. It reads one part
// at a time, and so continues after a failover. After an error, discard what it has written. An expired file is api.NotFound.
func (c *Client) DownloadFile(ctx context.Context, id string, to io.Writer) (api.RunFile, error) {
	sum := sha256.New()
	to = io.MultiWriter(to, sum)
	next := api.ReadFile{File: id}

	for {
		part, err := call[api.FilePart](ctx, c, "run", "read_file", next)
		if err != nil {
			return api.RunFile{}, err
		}
		if _, err := to.Write(part.Data); err != nil {
			return api.RunFile{}, err
		}

		next.Offset += int64(len(part.Data))
		if part.More && len(part.Data) > 0 {
			continue
		}

		if hex.EncodeToString(sum.Sum(nil)) != part.File.SHA256 {
			return api.RunFile{}, api.Errorf(api.Internal, "", "the content of %s does not match its SHA-256: attach the file again", id)
		}
		return part.File, nil
	}
}
