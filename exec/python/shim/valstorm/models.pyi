from typing import Any

class User:
    id: str
    name: str
    email: str | None
    first_name: str | None
    last_name: str | None
    organization_id: str | None
    organization_name: str | None
    permissions: Any
    is_superuser: bool | None
    def __init__(self, /, **record: Any) -> None: ...
    def __getattr__(self, field: str) -> Any: ...
