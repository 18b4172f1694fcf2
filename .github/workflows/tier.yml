# NOT YET RUN on GitHub: checked by actionlint only.
# One tier of the tests as root, or one part of it, with no test skipped.
name: tier

on:
  workflow_call:
    inputs:
      tier:
        description: system or long
        type: string
        required: true
      part:
        description: Of the long tier
        type: string
      seed:
        description: 1 by default
        type: string

permissions:
  contents: read

jobs:
  tests:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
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
          PART: ${{ inputs.part }}
        run: >-
          sudo env "PATH=$PATH" ORRERY_TEST_SKIPS=fail
          "ORRERY_TEST_REPORTS=$RUNNER_TEMP/reports" ${SEED:+"ORRERY_TEST_SEED=$SEED"}
          npm run "test:$TIER" -- ${PART:+"--part=$PART"}
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: reports-${{ inputs.part || inputs.tier }}
          path: ${{ runner.temp }}/reports
