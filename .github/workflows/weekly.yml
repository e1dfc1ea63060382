# Runs the checks that can fail because of somebody else's release or a new seed, and so must not block a change.
name: Weekly
on:
  schedule:
    - cron: "17 4 * * 1"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  # Tests the newest and oldest driver versions, instead of those in the lockfile.
  drivers:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      # Some slow tests install MariaDB's client, which conflicts with the MySQL packages of the runner.
      - run: sudo apt-get remove --yes 'mysql-client*' 'mysql-server*'
      - run: sudo env "PATH=$PATH" npm run pnpm -- --filter scripts test:drivers
  # The default seeds only guard against known bugs. A failure prints the command that repeats it.
  simulation:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      - run: npm run pnpm -- --filter simulation start --seed "$(date +%s)" --seeds 500
  audit:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      - run: npm run pnpm -- audit --prod
