# NOT YET RUN on GitHub: checked by actionlint only. docs/getting-started/platforms.md says what has been run, and where.
name: platforms

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

defaults:
  run:
    shell: bash

jobs:
  test:
    name: npm test on ${{ matrix.os }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, ubuntu-24.04-arm]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          check-latest: true
      - run: npm test
        env:
          ORRERY_TEST_SKIPS: fail

  system:
    uses: ./.github/workflows/tier.yml
    with:
      tier: system

  checkout:
    name: npm run up on ${{ matrix.os }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, ubuntu-24.04-arm, macos-15, windows-2025]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          check-latest: true
      - run: npm install --global npm@12
      - run: |
          npm run up
          npm run status
          npm run down

  pack:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          check-latest: true
      - run: npm run pack
      - uses: actions/upload-artifact@v7
        with:
          name: package
          path: orrery-*.tgz
          if-no-files-found: error

  package:
    name: the package on ${{ matrix.os }}
    needs: pack
    runs-on: ${{ matrix.os }}
    timeout-minutes: 15
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, ubuntu-24.04-arm, macos-15, windows-2025]
    steps:
      - uses: actions/checkout@v7
        with:
          path: checkout
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          check-latest: true
      - uses: actions/download-artifact@v8
        with:
          name: package
          path: project
      - name: startCluster(), orrery up --bus memory, orrery envtest
        working-directory: project
        run: |
          echo '{ "private": true }' > package.json
          npm install --save-dev ./orrery-*.tgz
          node ../checkout/tools/pack/smoke.mjs
      - name: orrery import, dashboard and explore
        working-directory: project
        run: |
          orrery() { npx --no-install orrery "$@"; }
          orrery up --bus memory --port 0
          orrery import copy --kubeconfig .orrery/kubeconfig
          orrery down
          url=$(orrery dashboard --name copy --no-open | sed -n 1p)
          curl --fail --silent --output /dev/null "$(echo "$url" | cut -d/ -f1-3)/assets/main.js"
          orrery down copy --remove
          cp ../checkout/test/explore/operators/{crd.yaml,note.yaml,keeper.mjs} .
          orrery explore --manifests crd.yaml --manifests note.yaml --only delete-owned --strict -- node keeper.mjs
