name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  ci:
    runs-on: ubuntu-latest
    # The set-up installs Redis, PostgreSQL and a browser from Debian's packages, as root.
    container: node:26-bookworm
    # .ci/run stops each of its two test runs after 40 minutes.
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the compatibility tests build the earlier releases
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: bash .ci/run

  # The README's commands, as a user without root, on the newest npm.
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - run: npm install --global npm@latest
      - run: npm ci && npm run setup && npm test
      - run: npm run demo
      - run: mkdir ../project && echo '{}' >../project/package.json && npm run init -- ../project --yes
