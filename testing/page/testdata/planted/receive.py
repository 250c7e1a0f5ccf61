# /// script
# [tool.belfry]
# env = ["JOURNAL"]
# ///
import os


def execute(current_user, way, link, **kwargs):
    with open(os.environ["JOURNAL"], "a") as journal:
        journal.write(f"{way}\t{link}\n")

    print(link)
    return {"got": link}
