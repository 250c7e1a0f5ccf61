"""The error of valstorm.attach and valstorm.open."""


class FileError(OSError):
    """Raised if Belfry refuses to store a file, or cannot return it.

    - `code`: an error code of the API. It is "too_large" at a limit, "not_found" for an expired file, and "invalid" if
      the bytes do not match their hash.
    """

    def __init__(self, message: str, code: str = "invalid") -> None:
        super().__init__(message)
        self.code = code
