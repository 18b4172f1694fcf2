# NOT YET RUN on GitHub: checked by actionlint only.
name: nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  long:
    name: every test, whole
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v7
        with:
          # The upgrade test builds earlier releases.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 20
      # Another seed each night, also without a new commit. A failure prints it in the command that reruns it.
      - run: sudo env "PATH=$PATH" "ORRERY_TEST_SEED=$GITHUB_RUN_NUMBER" "ORRERY_TEST_REPORTS=$RUNNER_TEMP/reports" npm run test:long -- --shard=${{ matrix.shard }}/4
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: reports-${{ matrix.shard }}
          path: ${{ runner.temp }}/reports
