"""The wrong results of the last release. Rows refer to these with Corrected. Each release begins with none."""
