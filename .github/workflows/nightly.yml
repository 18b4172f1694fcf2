# NOT YET RUN on GitHub: checked by actionlint only.
name: nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  parts:
    runs-on: ubuntu-24.04
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          check-latest: true
      - run: npm ci --ignore-scripts
      - id: list
        run: echo "names=$(npm run --silent check -- --long --list | jq --raw-input --null-input --compact-output '[inputs]')" >> "$GITHUB_OUTPUT"

  long:
    needs: parts
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.parts.outputs.names) }}
    uses: ./.github/workflows/tier.yml
    with:
      tier: long
      part: ${{ matrix.part }}
      # Another seed each night, also without a new commit. A failure prints it in the command that reruns it.
      seed: ${{ github.run_number }}
