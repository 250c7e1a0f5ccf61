"""Belfry's records as Python objects."""


class User:
    """The user of a run, which `execute` gets as `current_user`. Each field of the user's record is an attribute.

    `id`, `email`, `first_name`, `last_name`, `organization_id`, `organization_name`, `permissions` and `is_superuser`
    always exist, and are `None` if the record has no such field. `name` defaults to the first and last name, else the
    e-mail address, else the id.
    """

    id = None
    name = None
    email = None
    first_name = None
    last_name = None
    organization_id = None
    organization_name = None
    permissions = None
    is_superuser = None

    def __init__(self, /, **record):
        self.__dict__.update(record)
        if not self.name:
            self.name = _name(self)

    @classmethod
    def _of(cls, record):
        """Like User(**record), but faster: the user keeps the dict instead of a copy."""
        user = cls.__new__(cls)
        user.__dict__ = record
        if not user.name:
            user.name = _name(user)
        return user

    def __eq__(self, other):
        if not isinstance(other, User):
            return NotImplemented
        return self.__dict__ == other.__dict__

    def __hash__(self):
        return hash(self.id)

    def __repr__(self):
        shown = ", ".join(
            "%s=%r" % (field, getattr(self, field))
            for field in ("id", "name", "email")
            if getattr(self, field) is not None
        )
        return "User(%s)" % shown


def _name(user):
    parts = [part for part in (user.first_name, user.last_name) if part]
    if parts:
        return " ".join(str(part) for part in parts)
    return user.email or user.id
