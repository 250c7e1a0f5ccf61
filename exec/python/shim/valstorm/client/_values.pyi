# What a request may have in place of a JSON value. valstorm._forms converts these.
from collections.abc import Mapping
from datetime import date, datetime, time, timedelta
from decimal import Decimal
from enum import Enum
from fractions import Fraction
from ipaddress import IPv4Address, IPv6Address
from pathlib import PurePath
from typing import Any, ClassVar, Protocol, Union
from uuid import UUID

class _Dataclass(Protocol):
    __dataclass_fields__: ClassVar[dict[str, Any]]

class _PydanticModel(Protocol):
    def schema_json(self) -> str: ...

_Time = Union[str, datetime]
_Duration = Union[str, timedelta]
_String = Union[str, date, time, timedelta, UUID, Enum, PurePath, Decimal, Fraction, IPv4Address, IPv6Address]
_Object = Union[Mapping[Any, Any], _Dataclass, _PydanticModel]
