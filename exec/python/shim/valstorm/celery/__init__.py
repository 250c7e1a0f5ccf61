"""Makes Belfry the broker of a Celery application. See `belfry docs celery.md`.

    import valstorm.celery  # registers belfry:// and belfrys://

    app = Celery("shop", broker="belfry://127.0.0.1:8420")

The setting `broker_transport = "valstorm.celery:Transport"` works in place of the import.
"""

from kombu.transport import TRANSPORT_ALIASES

from valstorm.celery import _batching, _beat_guard, _connection_check, _replays, _transport
from valstorm.celery._transport import Transport

__all__ = ["Transport"]

TRANSPORT_ALIASES.update(belfry="valstorm.celery:Transport", belfrys="valstorm.celery:Transport")
_beat_guard.install()
_connection_check.install()
_batching.install()
_replays.install()
_transport.install()
