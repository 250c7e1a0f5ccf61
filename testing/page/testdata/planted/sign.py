# /// script
# [tool.belfry]
# env = ["CRM_KEY"]
# ///
import os


def execute(current_user, **kwargs):
    return {"link": "https://files.example.com/a?key=" + os.environ["CRM_KEY"]}
