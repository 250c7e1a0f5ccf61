package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"golang.org/x/sync/errgroup"
)

// belfryCode reports each run in a datagram to a port.
const belfryCode = `import socket
driver = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
def execute(current_user, id, **data):
    driver.sendto(b"%%d" %% id, ("127.0.0.1", %d))
`

const (
	belfryBatchItems = 1000
	belfryClients    = 4
	// reportBufferBytes keeps datagrams while the driver waits for a processor.
	reportBufferBytes = 128 << 20
)

// belfrySystem is belfry up with its defaults.
type belfrySystem struct {
	program    string
	user       string
	keepWorker bool

	url     string
	node    *server
	reports *net.UDPConn
}

func (b *belfrySystem) start(ctx context.Context, dir string, ran func(id int)) (err error) {
	b.reports, err = net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		return err
	}
	if err := setReadBuffer(b.reports, reportBufferBytes); err != nil {
		return err
	}
	go b.receive(ran)

	if err := b.startNode(ctx, dir); err != nil {
		return err
	}

	code := fmt.Sprintf(belfryCode, b.reports.LocalAddr().(*net.UDPAddr).Port)
	function := map[string]any{"name": "empty", "code": code}
	if b.keepWorker { // earlier releases refuse the field
		function["keep_worker"] = true
	}
	return b.request(ctx, "function/create", function)
}

func (b *belfrySystem) startNode(ctx context.Context, dir string) error {
	program, err := filepath.Abs(b.program)
	if err != nil {
		return err
	}
	w, err := newWorkspace(dir, b.user)
	if err != nil {
		return err
	}
	ports, err := freePorts(3)
	if err != nil {
		return err
	}

	const host = "127.0.0.1:"
	b.url = "http://" + host + ports[0]
	cmd := w.command(program, "up", "--data", "data", "--log-level", "warn",
		"--http-addr", host+ports[0], "--nats-addr", host+ports[1], "--raft-addr", host+ports[2])
	b.node, err = startServer(ctx, cmd, func(ctx context.Context) error { return b.send(ctx, http.MethodGet, "/readyz", nil) })
	return err
}

// receive returns when stop closes the socket.
func (b *belfrySystem) receive(ran func(id int)) {
	datagram := make([]byte, 64)
	for {
		n, err := b.reports.Read(datagram)
		if err != nil {
			return
		}
		if id, err := strconv.Atoi(string(datagram[:n])); err == nil {
			ran(id)
		}
	}
}

func (b *belfrySystem) store(ctx context.Context, jobs []job, due time.Time) error {
	type item struct {
		Name     string    `json:"name"`
		Function string    `json:"function"`
		Due      time.Time `json:"run_date_time"`
		Data     job       `json:"data"`
	}

	clients, ctx := errgroup.WithContext(ctx)
	clients.SetLimit(belfryClients)
	for batch := range slices.Chunk(jobs, belfryBatchItems) {
		items := make([]item, len(batch))
		for n, data := range batch {
			items[n] = item{Name: "empty", Function: "empty", Due: due.UTC(), Data: data}
		}
		clients.Go(func() error { return b.request(ctx, "item/create_many", map[string]any{"items": items}) })
	}
	return clients.Wait()
}

func (b *belfrySystem) request(ctx context.Context, operation string, fields map[string]any) error {
	body, err := json.Marshal(fields)
	if err != nil {
		return err
	}
	return b.send(ctx, http.MethodPost, "/api/"+operation, body)
}

func (b *belfrySystem) send(ctx context.Context, method, path string, body []byte) error {
	request, err := http.NewRequestWithContext(ctx, method, b.url+path, bytes.NewReader(body))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/json")

	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()

	text, err := io.ReadAll(response.Body)
	if response.StatusCode >= http.StatusBadRequest {
		return fmt.Errorf("%s: %s: %s", path, response.Status, text)
	}
	return err
}

func (b *belfrySystem) stop() {
	if b.node != nil {
		b.node.stop()
	}
	if b.reports != nil {
		_ = b.reports.Close() // nothing was written
	}
}
