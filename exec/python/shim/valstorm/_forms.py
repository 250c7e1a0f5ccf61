"""The JSON forms of values such as a UUID or a pydantic model. It knows classes by name, so it imports no library."""

from __future__ import annotations

from json import loads

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable

SECRET_IN_RESULT = "a %s, which only the argument of a typed task may have: leave it out, or use get_secret_value()"

_SECRETS = ("SecretStr", "SecretBytes", "Secret")
_ASTERISKS = "**********"  # pydantic writes them in place of a secret


class SecretRefused(TypeError):
    """A value has a secret of pydantic, whose form would be plain text or asterisks."""


def json_form(value: Any) -> Any:
    """Returns the form of a value that is not JSON, or the value itself if it has none. The parts of a form may need
    their forms, too."""
    for kind in type(value).__mro__:
        convert = _FORMS.get((str(kind.__module__).partition(".")[0], kind.__name__))
        if convert:
            return convert(value)

    if hasattr(type(value), "__dataclass_fields__"):
        from dataclasses import fields

        return {field.name: getattr(value, field.name) for field in fields(value)}
    return value


def is_missing(value: Any) -> bool:
    """Whether the value is pandas.NA, which has no form."""
    return type(value).__name__ == "NAType" and str(type(value).__module__).startswith("pandas")


def is_of(value: Any, package: str, name: str) -> bool:
    """Like isinstance, with the top package and the name of a class."""
    for kind in type(value).__mro__:
        if kind.__name__ == name and str(kind.__module__).partition(".")[0] == package:
            return True
    return False


def is_secret_type(kind: Any) -> bool:
    """Whether it is one of pydantic's classes that hide their values."""
    bases = kind.__mro__ if issubclass(type(kind), type) else ()
    return any(base.__name__ in _SECRETS and str(base.__module__).startswith("pydantic.") for base in bases)


def is_secret(value: Any) -> bool:
    return is_secret_type(type(value))


def refuse_hidden_secrets(form: Any, dump: Callable[[], Any]) -> None:
    """Raises if pydantic has written asterisks in place of a secret. `dump` returns the model as Python objects."""
    hidden = _first_part(form, lambda part: type(part) is str and part == _ASTERISKS) and _first_part(dump(), is_secret)
    if not hidden:
        return

    from valstorm._excused import is_excused

    if not is_excused("secret"):
        _refuse_secret(hidden[0])


def _refuse_secret(value: Any) -> Any:
    raise SecretRefused("it has " + SECRET_IN_RESULT % type(value).__name__)


def _first_part(value: Any, matches: Callable[[Any], bool]) -> list[Any]:
    """Returns a list with that part, or an empty one."""
    waiting = [value]
    while waiting:
        part = waiting.pop()
        if isinstance(part, (dict, list, tuple, set, frozenset)):
            waiting.extend(part.values() if isinstance(part, dict) else part)
        elif matches(part):
            return [part]
    return []


def _duration(value: Any) -> str:
    """Writes milliseconds, as the API does, with all their digits."""
    microseconds = (value.days * 86400 + value.seconds) * 10**6 + value.microseconds
    nanoseconds = microseconds * 1000 + getattr(value, "nanoseconds", 0)  # pandas has them
    digits = "%d.%06d" % divmod(abs(nanoseconds), 10**6)
    return "%s%sms" % ("-" if nanoseconds < 0 else "", digits.rstrip("0").rstrip("."))


def _numpy(value: Any) -> Any:
    if value.dtype.kind == "M":  # tolist gives a bare number for times in nanoseconds
        return value.astype(str).tolist()
    if value.dtype.kind in "biufUTO" and value.dtype.char != "g":  # a float cannot hold a long double
        return value.tolist()
    return value


def _pydantic(model: Any) -> Any:
    form = model_form(model)
    refuse_hidden_secrets(form, model.model_dump if hasattr(type(model), "__pydantic_serializer__") else model.dict)
    return form


def model_form(model: Any) -> Any:
    """Uses aliases, as the model needs them to read its form."""
    if hasattr(type(model), "__pydantic_serializer__"):
        return model.model_dump(mode="json", by_alias=True)

    from decimal import Decimal

    def encode(part: object) -> Any:  # pydantic 1 would round a Decimal to a float
        return str(part) if isinstance(part, Decimal) else model.__json_encoder__(part)

    return loads(model.json(by_alias=True, encoder=encode))


# By the top package and the name of a class.
_FORMS: dict[tuple[str, str], Callable[[Any], Any]] = {
    ("datetime", "date"): lambda value: value.isoformat(),
    ("datetime", "time"): lambda value: value.isoformat(),
    ("datetime", "timedelta"): _duration,
    ("decimal", "Decimal"): str,
    ("django", "Promise"): str,
    ("enum", "Enum"): lambda member: member.value,
    ("fractions", "Fraction"): str,
    ("ipaddress", "_IPAddressBase"): str,
    ("numpy", "generic"): _numpy,
    ("numpy", "ndarray"): _numpy,
    ("pathlib", "PurePath"): str,
    ("pydantic", "BaseModel"): _pydantic,
    ("pydantic", "SecretBytes"): _refuse_secret,
    ("pydantic", "SecretStr"): _refuse_secret,
    ("uuid", "UUID"): str,
    ("valstorm", "TaskHandle"): lambda handle: handle.id,
}
