package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/node/api"
)

const (
	// defaultHTTPAddr is the default of --http-addr.
	defaultHTTPAddr = "127.0.0.1:8420"
	// httpTimeout bounds one request over HTTP.
	httpTimeout    = 5 * time.Second
	statusBytesMax = 4 << 20
)

// clusterStatus asks the node of --http. Without that flag it asks over NATS and, if the default one does not
// answer, over HTTP: a node that starts and waits for others answers only there.
func clusterStatus(ctx context.Context, s *session) (jsontext.Value, error) {
	if addr := s.line.flags.String("http"); addr != "" {
		raw, err := getStatus(ctx, addr)
		if err != nil {
			err = fmt.Errorf("no node answers over HTTP at %s: see that it runs, and give its --http-addr", addr)
		}
		return raw, err
	}
	raw, err := s.conn.ask(ctx, "cluster", "status", struct{}{})
	var apiErr *api.Error
	if !errors.As(err, &apiErr) || apiErr.Code != api.Unavailable {
		return raw, err
	}
	if s.line.flags.IsSet("nats") { // the default address may be that of another Belfry
		return nil, fmt.Errorf("%w; to ask a node that is starting, name it with --http", err)
	}
	if raw, err := getStatus(ctx, defaultHTTPAddr); err == nil {
		return raw, nil
	}
	return nil, fmt.Errorf("%w; no node answers over HTTP at %s either: name one with --http", err, defaultHTTPAddr)
}

func getStatus(ctx context.Context, addr string) (jsontext.Value, error) {
	ctx, cancel := context.WithTimeout(ctx, httpTimeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+addr+"/status", nil)
	if err != nil {
		return nil, err
	}
	answer, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, err
	}
	defer answer.Body.Close() //nolint:errcheck // it was read, or is not needed
	if answer.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s answers %s", addr, answer.Status)
	}
	raw, err := io.ReadAll(io.LimitReader(answer.Body, statusBytesMax))
	return jsontext.Value(raw), err
}
