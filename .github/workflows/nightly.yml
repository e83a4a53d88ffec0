# Runs random searches that take too long for a push, with new seeds each night. See docs/internals/building.md.
name: nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read

jobs:
  # Searches for a run in which `rounds` violates an invariant, and shrinks it. The log has the seed of the search.
  hunt:
    name: hunt ${{ matrix.nodes }}
    runs-on: ubuntu-latest
    container: debian:12
    strategy:
      fail-fast: false
      matrix:
        include:
          - { nodes: as they are, arguments: "" }
          - { nodes: with journals and kills, arguments: "--journal --kinds loss,duplicate,hold,cut,pause,kill,slow,reorder" }
          - { nodes: as they are shipped, arguments: --through-codec }
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends git ca-certificates
      - uses: actions/checkout@v7
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: git config --global --add safe.directory "$PWD"
      - run: bash -c 'root=$PWD; source scripts/setup.bash; install_packages build'
      - run: echo "$PWD/build/conda/bin" >> "$GITHUB_PATH"
      - run: cmake --preset release -DBUILD_TESTING=OFF
      - run: cmake --build build/release --target bruit
      - run: build/release/bin/bruit hunt --strategy rounds --node-count 5 --for 10min ${{ matrix.arguments }}
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: hunt ${{ matrix.nodes }}
          path: store/hunt

  # Open clusters under all faults. Each run of the workflow has a range of seeds of its own.
  simulate:
    name: simulate ${{ matrix.cluster }}
    runs-on: ubuntu-latest
    container: debian:12
    strategy:
      fail-fast: false
      matrix:
        include:
          - { cluster: open clusters, arguments: "" }
          - { cluster: open clusters with keys, arguments: --keys }
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends git ca-certificates
      - uses: actions/checkout@v7
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: git config --global --add safe.directory "$PWD"
      - run: bash -c 'root=$PWD; source scripts/setup.bash; install_packages build'
      - run: echo "$PWD/build/conda/bin" >> "$GITHUB_PATH"
      - run: cmake --preset release -DBUILD_TESTING=OFF
      - run: cmake --build build/release --target bruit
      - run: |
          first=$((GITHUB_RUN_NUMBER * 1000000))
          build/release/bin/bruit sim --random-options --faults all ${{ matrix.arguments }} \
            --seeds "$first..$((first + 9999))" --report failures
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: simulate ${{ matrix.cluster }}
          path: failures

  # The shipped agent, with its real sockets and journal, in virtual time. See docs/workbench/servers.md.
  agent:
    name: hunt the agent's ${{ matrix.feature }}
    runs-on: ubuntu-latest
    container:
      image: debian:12
      # Docker's default profile enforces address randomisation, with which a finding may not repeat.
      options: >-
        --cap-add SYS_ADMIN --cap-add SYS_PTRACE
        --security-opt seccomp=unconfined --security-opt apparmor=unconfined
    strategy:
      fail-fast: false
      matrix:
        include:
          - { feature: topics, workload: broadcast }
          - { feature: keys, workload: g-set }
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends git ca-certificates
      - uses: actions/checkout@v7
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: git config --global --add safe.directory "$PWD"
      - run: bash -c 'root=$PWD; source scripts/setup.bash; install_packages build servers'
      - run: echo "$PWD/build/conda/bin" >> "$GITHUB_PATH"
      - run: cmake --preset release -DBUILD_TESTING=OFF
      - run: cmake --build build/release --target bruit bruit-agent
      - run: |
          export PATH="$PWD/build/release/bin:$PATH"
          bruit hunt -w ${{ matrix.workload }} --kinds cut,kill,power-cut,clock,preempt,disk \
            --for 20min --shrink-for 5min \
            --server examples/servers/start-agent.sh --bin examples/servers/agent_${{ matrix.feature }}.py
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: hunt the agent's ${{ matrix.feature }}
          path: store/hunt

  # The field tier. scripts/check-portability runs in check.yml.
  field:
    name: ${{ matrix.script }}
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: >-
        --cap-add SYS_ADMIN --cap-add SYS_PTRACE
        --security-opt seccomp=unconfined --security-opt apparmor=unconfined
    strategy:
      fail-fast: false
      matrix:
        script: [check-servers, check-applications, check-stacks, check-model, check-arm64]
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends git ca-certificates
      - uses: actions/checkout@v7
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: git config --global --add safe.directory "$PWD"
      - run: scripts/${{ matrix.script }}

  exhaustive:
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
      - run: ./check --exhaustive

  # Podman, Slurm and loop devices cannot run within the container of the job above.
  privileged:
    name: ${{ matrix.script }}
    strategy:
      fail-fast: false
      matrix:
        script: [check-containers, check-disks, check-images, check-linux, check-shards]
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --privileged
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends git ca-certificates
      - uses: actions/checkout@v7
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: git config --global --add safe.directory "$PWD"
      - run: scripts/${{ matrix.script }}

  # All tests of virtual time on a real processor. check-arm64 runs a part of them under emulation.
  arm64:
    runs-on: ubuntu-24.04-arm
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
      - run: bash -c 'root=$PWD; source scripts/setup.bash; install_packages build test long site; install_node'
      - run: echo "$PWD/build/conda/bin" >> "$GITHUB_PATH"
      - run: cmake --preset release
      - run: cmake --build build/release
      # Without virtual time, this fails, whereas the tests would be skipped.
      - run: build/release/bin/bruit challenge 1 --virtual-time
      - run: ctest --test-dir build/release --output-on-failure --tests-regex '^(virtual_time|verdicts|servers)\.'
