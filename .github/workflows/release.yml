# Publishes the static archives, the Debian packages, the images and their checksums for a tag vX.Y.Z.
# See docs/internals/building.md.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: >-
        --cap-add SYS_ADMIN --cap-add SYS_PTRACE
        --security-opt seccomp=unconfined --security-opt apparmor=unconfined
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends git ca-certificates
      - uses: actions/checkout@v7
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: git config --global --add safe.directory "$PWD"
      - run: scripts/check-portability --dir "$PWD/build/release-check" static
      - run: scripts/try-packages
      - name: Collect the files, and compare their version with the tag
        run: |
          mkdir dist
          cp build/release-check/static/dist/*.tar.gz build/release/*.deb dist
          test -e "dist/bruit-${GITHUB_REF_NAME#v}-linux-x86_64.tar.gz"
      - uses: actions/upload-artifact@v7
        with:
          name: dist
          path: dist

  # Each image is built on its own processor, and must find a bug there in virtual time.
  images:
    name: images for ${{ matrix.architecture }}
    needs: build
    runs-on: ${{ matrix.runner }}
    strategy:
      matrix:
        include:
          - { architecture: x86_64, runner: ubuntu-24.04 }
          - { architecture: arm64, runner: ubuntu-24.04-arm }
    steps:
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with:
          name: dist
          path: dist
      - run: scripts/build-images dist/bruit-*-linux-${{ matrix.architecture }}.tar.gz
      - run: |
          status=0
          docker run --rm --security-opt seccomp=unconfined --volume "$PWD:/work" bruit hunt --virtual-time \
            -w g-counter --bin tests/wrong_nodes/counts-twice --kinds loss --seed 1 --tests 100 || status=$?
          test "$status" = 1
          docker run --rm bruit-agent --version
      - uses: actions/upload-artifact@v7
        with:
          name: dist-images-${{ matrix.architecture }}
          path: dist/*-image-*.tar.gz

  publish:
    needs: [build, images]
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          pattern: dist*
          merge-multiple: true
          path: dist
      - run: cd dist && sha256sum -- *.tar.gz *.deb > SHA256SUMS
      - run: gh release create "$GITHUB_REF_NAME" dist/* --repo "$GITHUB_REPOSITORY" --verify-tag --generate-notes
        env:
          GH_TOKEN: ${{ github.token }}
