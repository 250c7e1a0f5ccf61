# The Python of the benchmarks, and the peers. conda-forge builds it with PGO and LTO. The script run installs it in bin/bench.
dependencies:
  - python=3.13
  - aiohttp=3.14
  - arq=0.26
  - brotli-python=1
  - celery=5.6
  - django=6.0
  - etcd=3.4
  - gevent=25.9
  - pandas=2.3
  - redis-py=5
  - requests=2.34
  - sentry-sdk=2.55
