"""What a run reports while it works.

capture     print and logging as messages
buffers     flushes the buffers in which output may wait
native      the buffers of C libraries
log_record  the level and the extra fields of a log record
progress    valstorm.progress as messages
tracing     each attempt as a span of OpenTelemetry
"""
