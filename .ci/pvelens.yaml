# The packages of pvelens, for nfpm. release.go sets the variables.
name: pvelens
arch: ${ARCH}
platform: linux
version: ${VERSION}
section: admin
license: MIT
homepage: ${REPOSITORY}
maintainer: ${MAINTAINER}
description: ${ABOUT}
recommends: [tzdata] # for the local times in a node's logs
rpm:
  buildhost: localhost # else this machine's name
contents:
  - src: dist/pvelens_linux_${ARCH}
    dst: /usr/bin/pvelens
    expand: true
    file_info: {mode: 0755}
  - src: ${MADE}/bash
    dst: /usr/share/bash-completion/completions/pvelens
    expand: true
    file_info: {mode: 0644}
  - src: ${MADE}/zsh
    dst: /usr/share/zsh/vendor-completions/_pvelens
    expand: true
    file_info: {mode: 0644}
  - src: ${MADE}/fish
    dst: /usr/share/fish/vendor_completions.d/pvelens.fish
    expand: true
    file_info: {mode: 0644}
  - src: LICENSE
    dst: /usr/share/doc/pvelens/copyright
    file_info: {mode: 0644}
  # Owners have enabled these units, so an upgrade must keep them.
  - src: .ci/units/pvelens.service
    dst: /usr/lib/systemd/user/pvelens.service
    file_info: {mode: 0644}
  - src: .ci/units/pvelens-watch.service
    dst: /usr/lib/systemd/user/pvelens-watch.service
    file_info: {mode: 0644}
  - src: .ci/units/pvelens-watch.timer
    dst: /usr/lib/systemd/user/pvelens-watch.timer
    file_info: {mode: 0644}
