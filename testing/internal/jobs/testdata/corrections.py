"""The wrong results of the last release. Rows refer to these with Corrected. Each release begins with none."""

PLAIN_FILE_SECRET = "A value of --secrets-file was stored in plain text."
