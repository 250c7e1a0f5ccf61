package web

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json/v2"
	"mime"
	"net/http"
	"strconv"
	"time"

	"github.com/belfryhq/belfry/node/api"
)

// filePartTimeout is how long a client may take for 512 KiB of a download.
const filePartTimeout = 2 * time.Minute

// downloadFile sends all parts of run.read_file as one attachment. It reads each part as the calling user.
func (s *Server) downloadFile(w http.ResponseWriter, r *http.Request) {
	opened := s.session.Load()
	if opened == nil {
		refuse(w, s.notOpen())
		return
	}

	in := api.ReadFile{File: r.PathValue("id")}
	sum := sha256.New()
	for {
		part, err := opened.readFile(r, in)
		sum.Write(part.Data)
		if err == nil && !part.More && hex.EncodeToString(sum.Sum(nil)) != part.File.SHA256 {
			err = api.Errorf(api.Internal, "", "the stored file %s is damaged: rerun its run", in.File)
		}

		switch {
		case err != nil && in.Offset > 0:
			panic(http.ErrAbortHandler) // breaks the response, so that the caller cannot take a part for the whole file
		case err != nil:
			refuse(w, api.AsError(err))
			return
		case in.Offset == 0:
			setAttachment(w.Header(), part.File)
		}

		_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(filePartTimeout)) // the server supports it
		_, err = w.Write(part.Data)
		if err != nil || !part.More || r.Method == http.MethodHead {
			return
		}
		in.Offset += int64(len(part.Data))
	}
}

func (s *session) readFile(r *http.Request, in api.ReadFile) (part api.FilePart, _ error) {
	body, err := json.Marshal(in)
	if err != nil {
		return part, api.Errorf(api.Invalid, "file", "the id of the file is not UTF-8: see run.files")
	}

	ctx, caller := s.clientOf(r)
	from, _ := ctx.Value(connection{}).(string)
	response, err := caller.Forward(ctx, from, "run", "read_file", body)
	if err != nil {
		return part, err
	}

	err = json.Unmarshal(response, &part)
	return part, err
}

// setAttachment makes a browser save a file. Shown as a page, HTML or SVG could act with the user's session.
func setAttachment(h http.Header, file api.RunFile) {
	h.Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": file.Name}))
	h.Set("Content-Type", "application/octet-stream")
	h.Set("Content-Length", strconv.FormatInt(file.Size, 10))
	h.Set("Cache-Control", "no-store")
	h.Set("Connection", "close") // so that the write deadline affects no other request
}
