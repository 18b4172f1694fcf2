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
          node-version: 26
          check-latest: true
      - name: The tag names the package's version
        run: test "$GITHUB_REF_NAME" = "v$(node --print 'require("./package.json").version')"
      - run: npm test
        env:
          ORRERY_TEST_SKIPS: fail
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

  # The image of `--driver docker`, from the tested tarball. Set the repository variable DRIVER_IMAGE to a name such as ghcr.io/OWNER/orrery-driver.
  # Each architecture builds on its own runner: a cluster cannot start under emulation.
  image:
    if: vars.DRIVER_IMAGE != ''
    needs: [pack, system]
    strategy:
      matrix:
        include:
          - { arch: amd64, runner: ubuntu-24.04 }
          - { arch: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 20
    env:
      IMAGE: orrery-driver:${{ matrix.arch }}
    steps:
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          check-latest: true
      - uses: actions/download-artifact@v8
        with:
          name: release
      - name: Build
        run: |
          sha256sum --check SHA256SUMS
          tar -xzf orrery-*.tgz --exclude=package/dist/types --exclude='*/programs/product.*'
          docker build --file package/dist/apps/orrery/docker/Dockerfile --tag "$IMAGE" \
            --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" \
            --label "org.opencontainers.image.version=${GITHUB_REF_NAME#v}" package
      - name: Run the example in it
        env:
          KUBECONFIG: .orrery/kubeconfig
        run: |
          node package/bin/orrery.mjs up --driver docker --driver-image "$IMAGE"
          kubectl apply -f package/dist/k8s-manifests/examples/hello.yaml
          kubectl rollout status deployment/hello --timeout=3m
          node package/bin/orrery.mjs down --remove
          docker save --output image.tar "$IMAGE"
      - uses: actions/upload-artifact@v7
        with:
          name: image-${{ matrix.arch }}
          path: image.tar
          retention-days: 1

  # As with the draft, no code of the package runs with the token that can write. Unlike the draft, the image is published at once.
  publish-image:
    needs: image
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      packages: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          pattern: image-*
      - env:
          REPOSITORY: ${{ vars.DRIVER_IMAGE }}
          TOKEN: ${{ github.token }}
        run: |
          echo "$TOKEN" | docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin
          image="$REPOSITORY:${GITHUB_REF_NAME#v}"
          for arch in amd64 arm64; do
            docker load --input "image-$arch/image.tar"
            docker tag "orrery-driver:$arch" "$image-$arch"
            docker push "$image-$arch"
          done
          docker buildx imagetools create --tag "$image" "$image-amd64" "$image-arm64"
