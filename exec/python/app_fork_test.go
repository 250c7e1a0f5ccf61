package python_test

import (
	"strings"
	"testing"
)

// connects opens sockets during the import. Only `shared` has responses that a worker could read.
const connects = `
import asyncio, logging.handlers, socket

servers = [socket.create_server(("127.0.0.1", 0)) for _ in range(2)]
used, other = [server.getsockname() for server in servers]
shared = socket.create_connection(used)

syslog = logging.handlers.SysLogHandler(other, socktype=socket.SOCK_STREAM)
statsd = socket.socket(type=socket.SOCK_DGRAM)
statsd.connect(other)
loop = asyncio.new_event_loop()
socket.setdefaulttimeout(60)
`

func TestWorkersFindTheConnectionsOfTheImportClosed(t *testing.T) {
	t.Parallel()
	a := startApp(t, 2, connects)

	a.check(
		"shared.recv(1) == b''", "os.get_blocking(shared.fileno())", "socket.getdefaulttimeout() == 60",
		"syslog.socket.getpeername() == statsd.getpeername() == other", "os.get_blocking(syslog.socket.fileno())",
	)

	want := "the import has connected to 127.0.0.1 port " + a.value("used[1]") + ", and"
	for text, hasHint := range map[string]bool{"shared.send(b'?')": true, "1 / 0": false} {
		if o, _ := a.run(evaluation(text)); strings.Contains(o.Error.Message, want) != hasHint {
			t.Errorf("%s: got %q", text, o.Error.Message)
		}
	}
}

func TestTheOnlyWorkerKeepsTheConnectionsOfTheImport(t *testing.T) {
	t.Parallel()
	startApp(t, 1, connects).check("shared.getpeername() == used")
}
