# Publishes the manual, the playground and the reference of the libraries with GitHub Pages, whose source must be set
# to "GitHub Actions" in the repository's settings. A deployment replaces the whole site, so no other workflow has one.
name: site
on:
  push:
    branches: [main]
permissions:
  contents: read
concurrency:
  group: site
  cancel-in-progress: true

jobs:
  build:
    runs-on: ubuntu-latest
    container: debian:12
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends git ca-certificates
      - uses: actions/checkout@v7
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: git config --global --add safe.directory "$PWD"
      - run: bash -c 'root=$PWD; source scripts/setup.bash; install_packages site build playground reference'
      - run: echo "$PWD/build/conda/bin" >> "$GITHUB_PATH"
      - run: mkdocs build --strict
        env:
          BRUIT_SOURCE_URL: ${{ github.server_url }}/${{ github.repository }}/tree/${{ github.sha }}
      - run: cmake --preset release -DBUILD_TESTING=OFF
      - run: cmake --build build/release --target playground reference
      - run: mv build/release/playground build/site/ && mv build/release/reference build/site/playground/
      - uses: actions/upload-pages-artifact@v5
        with:
          path: build/site

  publish:
    needs: build
    runs-on: ubuntu-latest
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.pages.outputs.page_url }}
    steps:
      - id: pages
        uses: actions/deploy-pages@v5
