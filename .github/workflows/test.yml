name: Test

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # All suites run every night, on request, and for a change of the version.
  scope:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    outputs:
      suites: ${{ steps.decide.outputs.suites }}
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - id: decide
        env:
          # A push may bring several commits. The other events have no earlier commit, and so no version to compare.
          BEFORE: ${{ github.event.pull_request.base.sha || github.event.before }}
        run: |
          suites=all
          if [ -n "$BEFORE" ] && [ "$(git show "$BEFORE:package.json" | jq .version)" = "$(jq .version package.json)" ]; then
            suites=ci
          fi
          echo "suites=$suites" >> "$GITHUB_OUTPUT"

  run:
    needs: scope
    strategy:
      fail-fast: false
      matrix:
        # On one machine, all suites would come close to GitHub's limit of six hours for a job.
        words: ${{ fromJSON(needs.scope.outputs.suites == 'all' && '["all --shard=1/3", "all --shard=2/3", "all --shard=3/3"]' || '[""]') }}
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ needs.scope.outputs.suites == 'all' && 330 || 90 }}
    # Root on Debian: some tests boot Debian machines with systemd-nspawn.
    container:
      image: node:20-bookworm
      options: --privileged --init --shm-size=1g
    steps:
      - uses: actions/checkout@v7
        with:
          # The upgrade tests build earlier releases.
          fetch-depth: 0
      # In the container, the checkout belongs to another user. Tests that set HOME need this too.
      - run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run ${{ matrix.words }}

  # One result under a fixed name, which a branch can require.
  test:
    needs: run
    if: always()
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - run: test "${{ needs.run.result }}" = success

  quick:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
        node: [20, 22, 24, 26]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v5
        with:
          node-version: ${{ matrix.node }}
      - run: npm test
      # These integration tests run on any system too, but take too long for npm test.
      - run: npm run test:suite simulated

  # @vscode/test-electron downloads the editor, in which a test creates a cluster.
  desktop:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    env:
      VSCODE_EXECUTABLE: stable
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v5
        with:
          node-version: 24
      - run: ${{ runner.os == 'Linux' && 'xvfb-run -a' || '' }} npm run test:suite desktop
