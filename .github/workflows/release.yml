# Publishes the static archives, the Debian packages and their checksums for a tag vX.Y.Z. See docs/internals/building.md.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-latest
    container: debian:12
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends git ca-certificates
      - uses: actions/checkout@v4
      - run: git config --global --add safe.directory "$PWD"
      - run: scripts/check-portability --dir "$PWD/build/release-check" static
      - run: scripts/try-packages
      - name: Collect the files, and compare their version with the tag
        run: |
          mkdir dist
          cp build/release-check/static/dist/*.tar.gz build/release/*.deb dist
          test -e "dist/bruit-${GITHUB_REF_NAME#v}-linux-x86_64.tar.gz"
          cd dist && sha256sum -- *.tar.gz *.deb > SHA256SUMS
      - uses: actions/upload-artifact@v4
        with:
          name: dist
          path: dist

  publish:
    needs: build
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: dist
          path: dist
      - run: gh release create "$GITHUB_REF_NAME" dist/* --repo "$GITHUB_REPOSITORY" --verify-tag --generate-notes
        env:
          GH_TOKEN: ${{ github.token }}
