from shop import jobs  # noqa: F401

urlpatterns = []
