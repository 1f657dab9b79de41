# Each recipe is one command that also works by hand.

default:
    @just --list

# the tour on the embedded cluster
demo:
    go run ./cmd/pvelens demo

build:
    CGO_ENABLED=0 go build -trimpath -ldflags "-s -w -funcalign=16" -o pvelens ./cmd/pvelens
    CGO_ENABLED=0 GOOS=linux go build -trimpath -ldflags "-s -w -funcalign=16" -o pvelens-gate ./cmd/pvelens-gate

# without inlining, which nearly halves the compiling after an edit
test:
    go test '-gcflags=pvelens/...=-l -dwarf=false' ./...

# run the allowlist against real programs, in namespaces, and fail on any undeclared effect
trace:
    #!/usr/bin/env bash
    set -o pipefail
    echo "Compiling and tracing; the report follows in a few minutes." >&2
    # sed removes the progress lines and the indentation that go test puts around the report.
    sudo env "PATH=$PATH" CI=true CGO_ENABLED=0 go test -trimpath ./tools/tests/effects -count=1 -timeout=30m -v -run TestTrace |
        sed -E '/^ *(=== RUN |--- PASS: |PASS$)|: inside the namespaces:$/d; s/^ {8}//'

# grade the alerts and why on the faults that were recorded; takes -screens and -update
faults *flags:
    go test ./cmd/pvelens -count=1 -v -run TestReplayedFaults {{flags}}

# the same with a proof that accepts every fault, which must give at least ten wrong answers
faults-without-proof:
    #!/bin/sh -e
    dir=$(mktemp -d) file=tools/diagnosis/proof.go
    trap 'rm -r "$dir"' EXIT
    sed -E 's/^func .* (prove|mayBeDueTo)\(.*/& if true { return true }/' $file >"$dir/proof.go"
    printf '{"Replace": {"%s": "%s"} }' $file "$dir/proof.go" >"$dir/overlay.json"
    go test -overlay "$dir/overlay.json" ./cmd/pvelens -count=1 -v -run TestReplayedFaults >"$dir/log" || true
    grep -A4 'OF [0-9]* FAULTS' "$dir/log" >"$dir/score" || { cat "$dir/log"; exit 1; }
    awk '{ print } $1 == "wrong" { why = $3 } END { exit (why < 10) }' "$dir/score"

# everything that a release consists of, in dist/; with a tag, only of that tag's commit
release tag="":
    go run .ci/release.go {{tag}}

# after a release: add its stored data, and replace the frozen behaviour with its own
freeze commit:
    bash .ci/freeze-release {{quote(commit)}}

# rewrite the parts of the documentation that are printed from code
docs:
    go test ./allowlist ./cmd/pvelens -run Docs -update
    go test ./tools/tests/effects -run Docs -update

# rewrite the golden reports and the covering set of scenarios; read the diff
golden:
    go test ./tools/tests/... -update

# draw the manual's pictures again from the demo homelab; needs chromium
pictures:
    go test ./cmd/pvelens -run 'TestPicture|TestTerminal' -update
    bash .ci/page-picture

lint:
    go vet -tags ci ./... ./fixtures/testdata/recordings ./fixtures/testdata/samples ./fixtures/testdata/testbed
    go run honnef.co/go/tools/cmd/staticcheck@v0.8.2 -tags ci ./... ./fixtures/testdata/recordings ./fixtures/testdata/samples ./fixtures/testdata/testbed

# all benchmarks take minutes; name one to run it alone
bench which=".":
    go test -tags ci -run '^$' -bench '{{which}}' -benchtime 3x ./transport ./tools/toolkit ./tools/topics/... ./tools/tests/...

fuzz target package time="60s":
    go test -run '^$' -fuzz '^{{target}}$' -fuzztime {{time}} {{package}}

# known vulnerabilities; needs the network
vuln:
    go run golang.org/x/vuln/cmd/govulncheck@v1.10.0 ./...

# what every change must pass; needs Debian, Node.js and micromamba
ci *parts:
    sudo env "PATH=$PATH" bash .ci/run {{parts}}

# init --assistant and serve, under Wine and on emulated arm64; needs Debian on amd64
emulated:
    sudo env "PATH=$PATH" bash .ci/emulated

# every test on every scenario, and every release target
exhaustive *parts:
    sudo env "PATH=$PATH" bash .ci/run --exhaustive {{parts}}
