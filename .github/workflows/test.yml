name: Test

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  linux:
    strategy:
      fail-fast: false
      matrix:
        include:
          - { script: test, node: "26" }
          - { script: test, node: latest }
          - { script: "test:slow -- cluster", node: "26" }
          - { script: "test:slow -- terminal", node: "26" }
          - { script: "test:slow -- nodes", node: "26" }
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # The tests with real containers need root, Linux namespaces and the packages of Debian 12.
    container:
      image: buildpack-deps:bookworm
      options: --privileged --init --cgroupns=host
      # containerd cannot mount an overlay on the overlay of this container.
      volumes: [/tmp]
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
        with:
          node: ${{ matrix.node }}
      - if: matrix.node == 'latest'
        run: npm install --global npm@latest
      - run: npm run setup:system
      - run: npm run ${{ matrix.script }}

  without-cluster:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: npm run test:quick

  workflows:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: npm run lint:workflows
