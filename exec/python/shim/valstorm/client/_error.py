"""The one error of the clients."""


class BelfryError(Exception):
    """A request has failed. `code` is an error code of the API, such as "not_found", and `field` names the wrong field.

    If `may_be_stored` is true, as after "timeout", the outcome is unknown: send the request again with
    `request_id=error.request_id`."""

    def __init__(self, code: str, message: str, field: str = "", request_id: str = "") -> None:
        super().__init__(code, message, field, request_id)
        self.code = code
        self.message = message
        self.field = field
        self.request_id = request_id
        self.may_be_stored = code == "timeout"

    def __str__(self) -> str:
        return "%s: %s" % (self.code, self.message)
