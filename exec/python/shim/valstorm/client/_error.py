"""The one error of the clients."""


class BelfryError(Exception):
    """Raised when a request has failed.

    - `code`: an error code of the API, such as "not_found". "unavailable" means that nothing was stored.
    - `message`: what is wrong, in words.
    - `field`: the name of the wrong field, or "".
    - `request_id`: the id of the request.
    - `may_be_stored`: true if the outcome is unknown, as after "timeout". Send the request again with
      `request_id=error.request_id`, within ten minutes of the first try.
    """

    def __init__(self, code: str, message: str, field: str = "", request_id: str = "") -> None:
        super().__init__(code, message, field, request_id)
        self.code = code
        self.message = message
        self.field = field
        self.request_id = request_id
        self.may_be_stored = code == "timeout"

    def __str__(self) -> str:
        return "%s: %s" % (self.code, self.message)
