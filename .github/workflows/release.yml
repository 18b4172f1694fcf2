# NOT YET RUN on GitHub: checked by actionlint only.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  system:
    uses: ./.github/workflows/tier.yml
    with:
      tier: system

  pack:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 24
      - name: The tag names the package's version
        run: test "$GITHUB_REF_NAME" = "v$(node --print 'require("./package.json").version')"
      - run: npm test
        env:
          ORRERY_TEST_SKIPS: fail
          ORRERY_TEST_ROTATION: "off"
      - name: Pack, with checksums
        run: |
          mkdir "$RUNNER_TEMP/release"
          npm run pack -- "$RUNNER_TEMP/release"
          cd "$RUNNER_TEMP/release"
          sha256sum orrery-*.tgz > SHA256SUMS
      - name: Install the tarball and use it
        run: |
          cd "$(mktemp --directory)"
          echo '{ "private": true }' > package.json
          npm install --save-dev "$RUNNER_TEMP"/release/orrery-*.tgz
          node "$GITHUB_WORKSPACE/tools/pack/smoke.mjs"
      - uses: actions/upload-artifact@v7
        with:
          name: release
          path: ${{ runner.temp }}/release
          if-no-files-found: error

  # A job of its own, so that no dependency's code runs with a token that can write.
  draft:
    needs: [pack, system]
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: release
      - env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          sha256sum --check SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --generate-notes orrery-*.tgz SHA256SUMS
