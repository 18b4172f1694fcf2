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
    uses: ./.github/workflows/tier.yml
    with:
      tier: long
      # Another seed each night, also without a new commit. A failure prints it in the command that reruns it.
      seed: ${{ github.run_number }}
