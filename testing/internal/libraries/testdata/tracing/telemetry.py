"""Sets OpenTelemetry up. Its batches leave only when the process ends, so each worker must flush."""
import os
import urllib.request

from opentelemetry import trace
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import BatchSpanProcessor, SpanExporter, SpanExportResult


class Exporter(SpanExporter):
    def export(self, spans):
        body = "[%s]" % ",".join(span.to_json() for span in spans)
        urllib.request.urlopen(os.environ["COLLECTOR"], body.encode()).close()
        return SpanExportResult.SUCCESS


provider = TracerProvider()
provider.add_span_processor(BatchSpanProcessor(Exporter(), schedule_delay_millis=3_600_000))
trace.set_tracer_provider(provider)
tracer = trace.get_tracer("shop")
