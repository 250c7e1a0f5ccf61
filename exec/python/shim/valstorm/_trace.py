"""The W3C trace context that the caller passes on. It never imports OpenTelemetry."""

from __future__ import annotations

import sys

from valstorm._run import run


def current_context() -> dict[str, str]:
    """The headers for the current span, or else those of the current run, or else none."""
    return span_context() or run.trace or {}


def span_context() -> dict[str, str]:
    """The headers for the current span of OpenTelemetry, or none."""
    current_span = getattr(sys.modules.get("opentelemetry.trace"), "get_current_span", None)
    if current_span is None:
        return {}

    try:
        span = current_span().get_span_context()
        if span.is_valid is not True:
            return {}

        headers = {"traceparent": "00-%032x-%016x-%02x" % (span.trace_id, span.span_id, span.trace_flags)}
        if span.trace_state:
            headers["tracestate"] = span.trace_state.to_header()
        return headers
    except Exception:  # a broken tracer must not lose a job
        return {}
