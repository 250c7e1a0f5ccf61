# /// script
# [tool.belfry]
# on_failure = "receive"
# ///
def execute(current_user, link, **kwargs):
    raise ValueError(link)
