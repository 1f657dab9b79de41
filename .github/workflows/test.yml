# Runs the checks that every change must pass, on pull requests and on main. Each night, before a
# release and on request, it runs every test on every scenario instead. It also runs the README's
# commands on Windows and macOS, and looks for known vulnerabilities.
name: test
on:
  pull_request:
  push:
    branches: [main]
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
  workflow_call:
permissions: {}
env: # a release is the push of a tag
  MODE: ${{ !(github.event_name == 'pull_request' || github.event_name == 'push' && github.ref_type == 'branch') && '--exhaustive' || '' }}
jobs:
  plan:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      contents: read
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - id: list
        shell: bash
        run: |
          parts=$(bash .ci/run ${MODE:+"$MODE"} --list | jq -cRn '[inputs]')
          echo "parts=$parts" >>"$GITHUB_OUTPUT"
  test:
    needs: plan
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.plan.outputs.parts) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 200
    permissions:
      contents: read
    container:
      image: node:20-bookworm # the tests install Debian's packages
      options: --privileged --init # they start dockerd and systemd in namespaces
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
          fetch-depth: 0 # the compatibility guards build earlier releases
      - uses: actions/setup-go@d35c59abb061a4a6fb18e82ac0862c26744d6ab5 # v5.5.0
        with:
          go-version: "1.26"
          check-latest: true
      - name: Install sudo and micromamba
        run: |
          apt-get update -qq
          apt-get install -y -qq sudo
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
          curl -fsSL -o /usr/local/bin/micromamba \
            https://github.com/mamba-org/micromamba-releases/releases/download/2.1.1-0/micromamba-linux-64
          echo "0d2dd49fb0171f27a63175e2c21941aafabdd6e46f521c498620b4b14ff604d8  /usr/local/bin/micromamba" | sha256sum --check
          chmod +x /usr/local/bin/micromamba
      - run: sudo env "PATH=$PATH" "GOCACHE=$(go env GOCACHE)" "GOMODCACHE=$(go env GOMODCACHE)" bash .ci/run ${MODE:+"$MODE"} "$PART"
        env:
          PART: ${{ matrix.part }}
  vulnerabilities:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - uses: actions/setup-go@d35c59abb061a4a6fb18e82ac0862c26744d6ab5 # v5.5.0
        with:
          go-version: "1.26"
          check-latest: true
          cache: false
      - run: go run golang.org/x/vuln/cmd/govulncheck@v1.10.0 ./...
  desktop: # the README's two commands, with nothing installed but Go
    strategy:
      fail-fast: false
      matrix:
        system: [windows-2025, macos-15]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 45
    permissions:
      contents: read
    env:
      CI: "" # as for a user: a test that lacks a program is skipped
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
          fetch-depth: 0 # as git clone does
      - uses: actions/setup-go@d35c59abb061a4a6fb18e82ac0862c26744d6ab5 # v5.5.0
        with:
          go-version: "1.26"
          check-latest: true
          cache: false
      - run: go run ./cmd/pvelens demo
      - run: go test ./...
