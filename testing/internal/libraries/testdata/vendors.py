"""Mocks of an HTTP API, S3, a Pushgateway, Sentry, an OTLP collector and a gRPC service.

Usage: vendors.py HTTP_ADDRESS GRPC_ADDRESS. GET /received lists the events and spans that have arrived.
"""
import gzip
import json
import sys
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import brotli
import grpc
from opentelemetry.proto.collector.trace.v1.trace_service_pb2 import ExportTraceServiceRequest
from sentry_sdk.envelope import Envelope

objects = {}
received = []


def events(body):
    event = Envelope.deserialize(body).get_event() or {}
    if "exception" in event:
        yield "{type}: {value}".format(**event["exception"]["values"][-1])
    elif event:
        yield f"message: {event.get('message') or event.get('logentry')}"


def spans(body):
    for resource in ExportTraceServiceRequest.FromString(body).resource_spans:
        for scope in resource.scope_spans:
            for span in scope.spans:
                yield f"span: {span.name}"


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"  # clients keep their connections between runs

    def do_GET(self):
        if self.path == "/received":
            self.respond(200, json.dumps(sorted(received)).encode())
        elif self.path in objects:
            self.respond(200, objects[self.path])
        else:
            self.respond(404, b"<Error><Code>NoSuchKey</Code></Error>")

    def do_PUT(self):
        objects[self.path] = self.body()
        self.respond(200)

    def do_POST(self):
        body = self.body()
        if self.path == "/echo":
            self.respond(200, body)
        elif self.path == "/api/1/envelope/":
            received.extend(events(body))
            self.respond(200)
        elif self.path == "/v1/traces":
            received.extend(spans(body))
            self.respond(200)
        else:
            self.respond(404)

    def body(self):
        decode = {"br": brotli.decompress, "gzip": gzip.decompress, None: bytes}[self.headers["Content-Encoding"]]
        return decode(self.rfile.read(int(self.headers["Content-Length"])))

    def respond(self, status, body=b""):
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


echo = grpc.unary_unary_rpc_method_handler(lambda request, context: request)
rpc = grpc.server(ThreadPoolExecutor(), [grpc.method_handlers_generic_handler("shop", {"Echo": echo})])
rpc.add_insecure_port(sys.argv[2])
rpc.start()

host, port = sys.argv[1].split(":")
ThreadingHTTPServer((host, int(port)), Handler).serve_forever()
