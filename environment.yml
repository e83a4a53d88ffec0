# The tools and libraries of bruit from conda-forge, for macOS and for any Linux. See docs/install.md.
# scripts/packages lists the same for Debian and Ubuntu. Chart.js comes from npm.
# On macOS, replace gxx by clangxx.
name: bruit
channels:
  - conda-forge
  - nodefaults
dependencies:
  # To build
  - gxx>=16
  - cmake>=4.4
  - ninja
  - libboost-devel>=1.81
  - cli11>=2.1
  - fmt>=9
  - libarchive>=3.6
  - libsqlite>=3.37
  - openssl>=3
  - tomlplusplus
  - xxhash>=0.8
  - yaml-cpp>=0.7
  - zlib
  - zstd
  - nodejs>=26
  # To test
  - gtest
  - gmock
  - rapidcheck
  - pkg-config
