name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 2 * * 6'
  workflow_dispatch:

env:
  # The weekly run, and one that is started by hand, take the long steps instead.
  SCRIPT: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && '.ci/soak' || '.ci/run' }}

permissions:
  contents: read

jobs:
  plan:
    runs-on: ubuntu-latest
    outputs:
      jobs: ${{ steps.list.outputs.jobs }}
    steps:
      - uses: actions/checkout@v7
      - id: list
        run: echo "jobs=$(bash "$SCRIPT" -jobs)" >> "$GITHUB_OUTPUT"

  ci:
    name: ${{ matrix.steps }}
    needs: plan
    runs-on: ubuntu-latest
    timeout-minutes: ${{ (github.event_name == 'push' || github.event_name == 'pull_request') && 90 || 360 }}
    strategy:
      fail-fast: false
      matrix:
        steps: ${{ fromJSON(needs.plan.outputs.jobs) }}
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # for the released and the required commits
      - uses: actions/setup-go@v7
        with:
          go-version: '1.27'
          check-latest: true
          cache-dependency-path: '**/go.sum'
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: '25'
      - uses: actions/setup-python@v7 # first, so that the next one provides python3
        with:
          python-version-file: examples/frameworks/quixstreams/.python-version
      - uses: actions/setup-python@v7
        with:
          python-version-file: .python-version
      - uses: actions/setup-node@v7
        with:
          node-version: '26'
      - uses: mamba-org/setup-micromamba@v3 # for GoReleaser, Compose and an old client's Python
        with:
          init-shell: none
          generate-run-shell: false
      - run: echo "$HOME/micromamba-bin" >> "$GITHUB_PATH"
      - if: contains(matrix.steps, 'wine') # tools/platforms/install-wine needs Debian
        run: |
          sudo apt-get -qq update && sudo apt-get -qq install --no-install-recommends wine wine64
          echo FAKEKAFKA_WINE=/usr/bin/wine >> "$GITHUB_ENV"
      - run: xargs bash "$SCRIPT" <<< "$STEPS"
        env:
          STEPS: ${{ matrix.steps }}
          FAKEKAFKA_BROWSER: google-chrome # Ubuntu's chromium package is a snap

  root:
    name: root module, ${{ matrix.os }}, Go ${{ matrix.go }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        include:
          - {os: macos-latest, go: '1.27'}
          - {os: windows-latest, go: '1.27'}
          - {os: ubuntu-latest, go: stable}
    env:
      GOWORK: 'off'
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version: ${{ matrix.go }}
          check-latest: true
      - run: go test -tags long ./...
