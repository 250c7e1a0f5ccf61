"""What the workers of an application must not share with the process that has imported it."""
