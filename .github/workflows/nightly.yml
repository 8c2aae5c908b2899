name: Nightly

on:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # The README's two commands. Only this job takes the programs from their makers' archives.
  only-node:
    strategy:
      fail-fast: false
      matrix:
        # The container hides the conda and the Go of GitHub's Linux runners.
        include:
          - { os: ubuntu-24.04, image: "buildpack-deps:bookworm" }
          - { os: ubuntu-24.04-arm, image: "buildpack-deps:bookworm" }
          - { os: macos-latest, image: "" }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 90
    container:
      image: ${{ matrix.image }}
      options: --init
    env:
      XERV_REQUIRE_ARCHIVES: 1
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          package-manager-cache: false
      - run: npm start
      - run: npm start -- stop
      - run: npm test

  extended:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    # The tests with real containers need this container, as in test.yml.
    container:
      image: buildpack-deps:bookworm
      options: --privileged --init --cgroupns=host
      volumes: [/tmp]
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
          # One test builds an earlier release from its commit.
          fetch-depth: 0
      # The container's user does not own the checkout, so Git would refuse to read it.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: ./.github/actions/setup
      - run: npm run setup:system
      - run: npm run test:extended

  add-ons:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # The tests take Prometheus, Redis and NATS from Debian 12.
    container:
      image: buildpack-deps:bookworm
      options: --init
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: npm run test:addons

  newest:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: npm run test:newest

  histories:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: npm run test:histories
        env:
          HISTORIES: 40
          HISTORIES_TEAMS: 10
          # Run 7 has the seeds 700 to 739, also when you run it again.
          HISTORIES_SEED: ${{ github.run_number }}00

  image:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: npm ci
      - run: node bin/create-xerv-deploy.js dockerfile | docker build -t xerv -
      - run: docker run --rm xerv --help
