# A GitHub workflow that replays the committed findings of a node, and searches for new ones in four shards.
# Copy it to .github/workflows/, and replace OWNER/bruit with your copy of the image.
name: hunt
on: [push, pull_request]

jobs:
  replay:
    runs-on: ubuntu-latest
    container:
      image: OWNER/bruit
      # Without these options, runs may not repeat, and bruit refuses servers.
      options: >-
        --cap-add SYS_ADMIN --cap-add SYS_PTRACE
        --security-opt seccomp=unconfined --security-opt apparmor=unconfined
    steps:
      - uses: actions/checkout@v7
      - if: hashFiles('findings/*.txt') != ''
        run: bruit replay findings/*.txt --junit replay.xml --bin ./node.py

  shard:
    runs-on: ubuntu-latest
    container:
      image: OWNER/bruit
      options: >-
        --cap-add SYS_ADMIN --cap-add SYS_PTRACE
        --security-opt seccomp=unconfined --security-opt apparmor=unconfined
    strategy:
      fail-fast: false  # A finding of one shard must not cancel the others.
      matrix:
        shard: [0, 1, 2, 3]
    steps:
      - uses: actions/checkout@v7
      - run: >-
          bruit hunt --shard ${{ matrix.shard }}/4 --parts parts --seed ${{ github.run_number }} --tests 200
          -w broadcast --bin ./node.py
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: part-${{ matrix.shard }}
          path: parts
          overwrite: true

  merge:
    needs: shard
    if: ${{ !cancelled() }}
    runs-on: ubuntu-latest
    container:
      image: OWNER/bruit
    steps:
      - uses: actions/download-artifact@v8
        with:
          pattern: part-*
          path: parts
          merge-multiple: true
      - run: bruit hunt merge parts/*.json --findings new-findings --junit hunt.xml
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: findings
          path: |
            new-findings
            hunt.xml
          overwrite: true
