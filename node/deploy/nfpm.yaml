# The Debian package, as nfpm makes it. node/deploy/release sets the variables.
name: belfry
arch: ${ARCH}
version: ${VERSION}
version_schema: none
section: admin
maintainer: The Belfry authors <belfryhq@users.noreply.github.com>
homepage: https://github.com/belfryhq/belfry
license: Apache-2.0
description: |
  Run Python functions at the time you say
  Belfry runs stored Python functions on a cron schedule, or once at a future
  time. It loses no run through crashes, restarts and the loss of machines.
depends:
  - python3 (>= 3.9)
  - passwd
  - tzdata
recommends:
  - ca-certificates # for HTTPS, and uv installs nothing without them
contents:
  - {src: "bin/release/belfry_linux_${ARCH}/belfry", dst: /usr/bin/belfry, expand: true}
  - {src: node/deploy/belfry.service, dst: /usr/lib/systemd/system/belfry.service}
  - {src: node/deploy/belfry-node.service, dst: /usr/lib/systemd/system/belfry-node.service}
  - {src: node/deploy/belfry-exec.service, dst: /usr/lib/systemd/system/belfry-exec.service}
  - {src: bin/release/completion/bash, dst: /usr/share/bash-completion/completions/belfry}
  - {src: bin/release/completion/zsh, dst: /usr/share/zsh/vendor-completions/_belfry}
  - {src: bin/release/completion/fish, dst: /usr/share/fish/vendor_completions.d/belfry.fish}
  - {src: node/ops/metrics/alerts.yml, dst: /usr/share/belfry/alerts.yml}
  - {src: node/ops/metrics/grafana-dashboard.json, dst: /usr/share/belfry/grafana-dashboard.json}
  - {src: LICENSE, dst: /usr/share/doc/belfry/copyright}
  - {dst: /etc/belfry, type: dir}
scripts:
  postinstall: node/deploy/postinst
  preremove: node/deploy/prerm
