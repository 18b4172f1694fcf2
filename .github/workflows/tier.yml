# NOT YET RUN on GitHub: checked by actionlint only.
# One tier of the tests as root: in shards, without rotation, and with no test skipped.
name: tier

on:
  workflow_call:
    inputs:
      tier:
        description: system or long
        type: string
        required: true
      seed:
        description: The commit's by default
        type: string

permissions:
  contents: read

jobs:
  shard:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ inputs.tier == 'long' && 360 || 90 }}
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6]
    steps:
      - uses: actions/checkout@v7
        with:
          # The upgrade test builds earlier releases.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          check-latest: true
      - name: Allow user namespaces, for rootless clusters and local binaries
        run: sudo sysctl --write kernel.apparmor_restrict_unprivileged_userns=0
      - name: Have setup install its versions of Go, Java, Helm and kubectl in place of the image's
        run: |
          which -a go gofmt mvn java javac helm kubectl | xargs sudo rm --force
          echo "$CONDA/condabin" >> "$GITHUB_PATH"
      - env:
          TIER: ${{ inputs.tier }}
          SEED: ${{ inputs.seed }}
          SHARD: ${{ matrix.shard }}/${{ strategy.job-total }}
          # The long tier runs every file whole in its first step, and repeats shares in the others.
          ROTATION: ${{ inputs.tier == 'long' && 'on' || 'off' }}
        run: >-
          sudo env "PATH=$PATH" ORRERY_TEST_SKIPS=fail "ORRERY_TEST_ROTATION=$ROTATION"
          "ORRERY_TEST_REPORTS=$RUNNER_TEMP/reports" ${SEED:+"ORRERY_TEST_SEED=$SEED"}
          npm run "test:$TIER" -- "--shard=$SHARD"
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: reports-${{ matrix.shard }}
          path: ${{ runner.temp }}/reports
