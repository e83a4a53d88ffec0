# A GitHub workflow for an application with a bruit.toml. It replays the committed findings, and searches for new ones.
# Copy it to .github/workflows/bruit.yml, and replace OWNER/IMAGE with an image that has bruit and your programs.
name: bruit
on: [push, pull_request]
permissions:
  contents: read

jobs:
  bruit:
    runs-on: ubuntu-latest
    container:
      image: OWNER/IMAGE
      # They let the job take over its runner, so use a disposable one, as GitHub's are.
      options: >-
        --cap-add SYS_ADMIN --cap-add SYS_PTRACE
        --security-opt seccomp=unconfined --security-opt apparmor=unconfined
    steps:
      - uses: actions/checkout@v7
      # Install your dependencies and build here, because a test has no network.
      - if: hashFiles('findings/*.txt') != ''
        run: bruit replay findings/*.txt --junit replay.xml
      - run: bruit hunt --seed "$GITHUB_RUN_NUMBER" --junit hunt.xml
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: bruit
          path: |
            store
            replay.xml
            hunt.xml
          overwrite: true
