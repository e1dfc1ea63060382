# Pushing a tag such as v0.1.0 publishes all packages at that version, with provenance.
name: Release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  test:
    uses: ./.github/workflows/ci.yml
  # Runs the tests that .ci/run leaves out.
  release-tests:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # Some tests build earlier releases from the git history.
          fetch-depth: 0
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      # Some tests install MariaDB's client, which conflicts with the MySQL packages of the runner.
      - run: sudo apt-get remove --yes 'mysql-client*' 'mysql-server*'
      # sudo drops CI, without which a missing server would be skipped.
      - run: sudo env "PATH=$PATH" CI=true npm test -- --project=release
      - run: >-
          sudo env "PATH=$PATH" CI=true DLOCK_TEST_BACKENDS=mysql DLOCK_TEST_ALL=1 npm test -- --project=release
          packages/sql/test/lock-in-transaction/ packages/sql/test/locked-transaction/
  # Installs the packages into sample applications. This is too slow to run for every change.
  apps:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      - run: sudo env "PATH=$PATH" npm run pnpm -- --filter scripts test:apps
      # Follows the installation instructions of the manual.
      - run: sudo env "PATH=$PATH" npm run pnpm -- --filter docs follow
  publish:
    needs: [test, release-tests, apps]
    runs-on: ubuntu-latest
    environment: npm
    permissions:
      contents: read
      id-token: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      - name: The tag is the version
        run: test "$GITHUB_REF_NAME" = "v$(node -p 'require("./packages/core/package.json").version')"
      # Trusted publishing: pnpm exchanges this job's OIDC token for a short-lived npm token. npm trusts the job by the
      # name of this file and of its environment, so renaming either breaks the release.
      - run: npm run pnpm -- --filter scripts release --provenance --no-git-checks
