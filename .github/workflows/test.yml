name: test
on: [push, pull_request]
permissions:
  contents: read
defaults:
  run:
    # PowerShell can drop the `--` before the arguments of an npm script.
    shell: bash
jobs:
  # Together, `servers` and `editor` run what .ci/run does.
  servers:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        node: [20, 22, 24]
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with: { node-version: "${{ matrix.node }}" }
      - run: sudo -E env "PATH=$PATH" npm test -- check unit servers faults oldest
  editor:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        node: [20, 22, 24]
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with: { node-version: "${{ matrix.node }}" }
      - run: sudo -E env "PATH=$PATH" npm test -- host ui
  # On the Node of VS Code 1.101, the oldest supported version.
  unit:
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
        with: { node-version: 24 }
      - if: runner.os == 'Linux'
        run: xvfb-run -a npm test -- desktop
      - if: runner.os != 'Linux'
        run: npm test -- desktop
