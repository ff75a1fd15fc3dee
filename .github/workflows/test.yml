name: test
on:
  push: { branches: [main] }
  pull_request:
  schedule: [{ cron: "17 2 * * *" }]
  workflow_dispatch:
concurrency:
  # A new commit cancels the run of its pull request. Each push to main has its own group, and runs to its end.
  group: ${{ github.event.pull_request.number || github.run_id }}
  cancel-in-progress: true
permissions:
  contents: read
defaults:
  run:
    # PowerShell can drop the `--` before the arguments of an npm script.
    shell: bash
jobs:
  # A push runs the gate. At night, two jobs together run what test:all does, and the gate's unit tests on the oldest Node.
  # A third runs the trials of the benchmarks and of RabbitMQ.
  linux:
    runs-on: ubuntu-latest
    timeout-minutes: ${{ matrix.command == '.ci/run' && 90 || 180 }}
    strategy:
      fail-fast: false
      matrix:
        command: >-
          ${{ fromJSON((github.event_name == 'push' || github.event_name == 'pull_request')
          && '[".ci/run"]'
          || '["npm test -- check audit unit servers faults oldest", "npm test -- host ui", "npm test -- trial bench/ rabbitmq/"]') }}
    steps:
      - uses: actions/checkout@v5
        with: { fetch-depth: 0 }
      - uses: actions/setup-node@v5
        with: { node-version: 26, cache: npm }
      - uses: actions/cache@v4
        with:
          path: |
            .local/lib
            .local/workbench
            .local/node-*
          key: downloads-${{ matrix.command }}-${{ hashFiles('dev/servers/**', 'dev/workbench/code-server/**') }}
          restore-keys: downloads-
      - run: sudo -E env "PATH=$PATH" ${{ matrix.command }}
      # The caches are saved without root.
      - run: sudo chown -R "$USER" .local ~/.npm
  # On the Node of VS Code 1.101, the oldest supported version.
  unit:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with: { node-version: "22.15.0" }
      - run: npm test -- check unit
      - run: npm run package
  # The extension host of desktop VS Code: with real servers on Linux, and the tests that need none elsewhere.
  desktop:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
        vscode: ["1.101.0", stable]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    env:
      VSCODE_VERSION: ${{ matrix.vscode }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with: { node-version: 26 }
      - if: runner.os == 'Linux'
        run: xvfb-run -a npm test -- desktop
      - if: runner.os != 'Linux'
        run: npm test -- desktop
