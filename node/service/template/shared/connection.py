"""A TCP connection that can switch to TLS."""

import asyncio
import functools
import ssl
from asyncio import sslproto
from typing import Any, Optional


class Connection:
    reader: asyncio.StreamReader
    writer: Optional[asyncio.StreamWriter] = None
    greeting: dict[str, Any]  # what a server that speaks first has said about itself

    async def open(self, host: Optional[str], port: int) -> None:
        self.reader, self.writer = await asyncio.open_connection(host, port)

    async def start_tls(self, host: Optional[str]) -> None:
        """StreamWriter.start_tls would need Python 3.11."""
        assert self.writer
        plain = self.writer.get_extra_info("socket").dup()
        self.close()
        self.reader, self.writer = await asyncio.open_connection(sock=plain, ssl=tls_context(), server_hostname=host)

    def write(self, data: bytes) -> None:
        assert self.writer
        self.writer.write(data)

    def close(self) -> None:
        if self.writer:
            self.writer.transport.abort()


@functools.cache
def tls_context() -> ssl.SSLContext:
    """It verifies certificates, and reads SSL_CERT_FILE."""
    setattr(sslproto.SSLProtocol, "max_size", 16 << 10)  # else each connection keeps a buffer of 256 KiB
    return ssl.create_default_context()
