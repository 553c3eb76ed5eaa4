# Wrong Redis locks as alerts of code scanning: on the lines of a pull request, and under Security.
name: Lockproof

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read
  security-events: write

jobs:
  check:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - run: npx --no lockproof check --format sarif --output-file lockproof.sarif
      - uses: github/codeql-action/upload-sarif@v4
        # Without code scanning, remove this step, and run the check with `--format github` alone.
        # This step also runs after a finding has failed the one before.
        if: ${{ !cancelled() }}
        with:
          sarif_file: lockproof.sarif
          category: lockproof
