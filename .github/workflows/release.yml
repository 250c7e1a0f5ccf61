name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: write

jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # make release installs the program from this clone
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          check-latest: true
          cache: false
      - uses: actions/setup-python@v6
        with:
          python-version: "3.13"
      - run: pip install uv pytest mypy
      - run: make release
      - name: Check that the program has the version of the tag
        run: bin/release/belfry_linux_amd64/belfry --version | grep --fixed-strings "version ${GITHUB_REF_NAME#v}+"
      - name: Draft the release
        run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes "See CHANGELOG.md." bin/release/*.{tar.gz,deb,whl} bin/release/SHA256SUMS
        env:
          GH_TOKEN: ${{ github.token }}
