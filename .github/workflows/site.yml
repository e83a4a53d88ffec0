# Publishes the manual with GitHub Pages, whose source must be set to "GitHub Actions" in the repository's settings.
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
      - run: bash -c 'root=$PWD; source scripts/setup.bash; install_packages site'
      - run: mkdocs build --strict
        env:
          BRUIT_SOURCE_URL: ${{ github.server_url }}/${{ github.repository }}/tree/${{ github.sha }}
      - uses: actions/upload-pages-artifact@v3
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
        uses: actions/deploy-pages@v4
