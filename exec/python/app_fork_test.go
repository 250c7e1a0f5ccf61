package python_test

import (
	"strings"
	"testing"
)

func TestOnlyConnectionsThatWorkersShareGetAWarning(t *testing.T) {
	t.Parallel()
	a := startApp(t, 1, `
import asyncio, logging.handlers, select, socket

servers = [socket.create_server(("127.0.0.1", 0)) for _ in range(2)]
used, other = [server.getsockname() for server in servers]
shared = socket.create_connection(used)

ended = socket.create_connection(other)
servers[1].accept()[0].close()
select.select([ended], [], [])

syslog = logging.handlers.SysLogHandler(other, socktype=socket.SOCK_STREAM)
statsd = socket.socket(type=socket.SOCK_DGRAM)
statsd.connect(other)
loop = asyncio.new_event_loop()
socket.setdefaulttimeout(60)
`)

	a.check("os.get_blocking(shared.fileno())")
	want := "the connections to 127.0.0.1 port " + a.value("used[1]") + ", and may"

	a.Close()
	if log := a.read("log"); strings.Count(log, want) != 1 {
		t.Errorf("want %q once in:\n%s", want, log)
	}
}
