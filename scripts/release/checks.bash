# The checks of a release, for scripts/check-release. Those that most often fail or end soonest come first.
#
#   check NAME COMMAND INPUT...
#
# An INPUT is a path, or a git pathspec that excludes one. Of a Markdown page, only the fenced blocks count, because
# tests execute those. With the input +prose, the whole page counts. If you are unsure of an input, list it.
# shellcheck shell=bash

# The commit of the latest release, whose agent must be able to upgrade to this one.
previous_release=e5b3b143

set_up=(scripts/setup.bash scripts/packages)
build=("${set_up[@]}" CMakeLists.txt CMakePresets.json cmake)
core=("${build[@]}" src/bruit/core)
agent=("${core[@]}" src/bruit/{platform,terminal,journal,mesh,agent})
# The command `bruit` contains some of the challenges' solutions, and every module but those of the agent.
bruit=("${build[@]}" src challenges examples :!src/bruit/agent :!src/bruit/mesh)
programs=("${build[@]}" src challenges examples)
static=("${programs[@]}" scripts/build-static scripts/sysroot.bash scripts/portability)
nodes=(tests/wrong_nodes tests/odd_nodes)
# The tests, without the directories that only a field script reads.
tests=(check tests bench :!tests/{applications,arm64,containers,disks,images,linux,shards})
# The unit tests share helpers and data, but read none of the suites in Python.
unit_tests=("${tests[@]}" fuzz :!tests/{agent,browser,docs,servers,virtual_time})
everything=(. :!scripts/release :!tests/{applications,arm64,containers,disks,images,linux,shards})

check ci .ci/run . +prose
# Each installed header compiles without another before it.
for library in core maelstrom simulation; do
  check "headers-$library" "./check --target bruit_${library}_headers_verify_interface_header_sets" "${programs[@]}" check
done
check model scripts/check-model "${set_up[@]}" scripts/check-model src/bruit/core/{anti_entropy,keys}/model
check upgrade "scripts/check-upgrade $previous_release" "${agent[@]}" run scripts/{check-upgrade,mesh-demo} bench
check shards scripts/check-shards "${bruit[@]}" "${nodes[@]}" scripts/check-shards tests/shards docs/workbench/continuous-integration.md
check applications scripts/check-applications "${bruit[@]}" scripts/check-applications tests/applications
check servers scripts/check-servers "${programs[@]}" scripts/check-servers tests/servers docs/workbench/real-bugs.md
check disks scripts/check-disks "${bruit[@]}" scripts/check-disks tests/disks docs/workbench/real-bugs.md
check images scripts/check-images "${bruit[@]}" scripts/check-images tests/images docs/workbench/images.md
check linux scripts/check-linux "${bruit[@]}" scripts/check-linux tests/{linux,virtual_time}
check fuzz 'scripts/fuzz 60' "${programs[@]}" scripts/fuzz fuzz tests/core
check packages 'scripts/try-in-chroot -- scripts/try-packages' "${programs[@]}" scripts/{try-in-chroot,try-packages} \
  conanfile.py deploy docs/agent LICENSE tests/package
check arm64 scripts/check-arm64 "${static[@]}" "${nodes[@]}" scripts/{check-arm64,arm64} tests/{arm64,virtual_time}
check containers-release 'scripts/check-containers release' "${static[@]}" "${nodes[@]}" \
  scripts/{check-containers,build-images} Containerfile deploy tests/{containers,docs,virtual_time/nodes} \
  docs/workbench/mac-and-windows.md
check containers-deployment 'scripts/check-containers deployment' "${programs[@]}" "${nodes[@]}" \
  scripts/check-containers Containerfile .dockerignore deploy tests/containers docs/agent docs/workbench/continuous-integration.md

asan='./check --preset asan --skip-long --module'
check asan-core "$asan core" "${core[@]}" "${unit_tests[@]}"
check asan-agent "$asan agent" "${agent[@]}" "${tests[@]}" scripts/mesh-demo deploy docs/agent
for module in journal maelstrom mesh workbench simulation serve cli examples; do
  check "asan-$module" "$asan $module" "${programs[@]}" "${unit_tests[@]}"
done
check asan-other "$asan other" "${everything[@]}"

for part in libcxx posix macos; do
  check "portability-$part" "scripts/check-portability $part" "${programs[@]}" "${unit_tests[@]}" environment.yml \
    scripts/{check-portability,portability}
done
# These parts are one check, because their trace hashes are compared only within one commit.
check portability-systems 'scripts/check-portability debian-12 debian-13 conda static' "${everything[@]}"
