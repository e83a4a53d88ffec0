# shellcheck shell=bash
# shellcheck disable=SC2154  # setup.bash sources this file, and its caller sets $root.
# GCC, CMake and Node.js, of which Debian has older versions than bruit needs. Those on the PATH are used if they are
# new enough. Otherwise micromamba installs them from conda-forge into build/conda.

# This directory has only the tools that the set-up has installed.
readonly toolchain=$root/build/conda/bin
export PATH=$toolchain:$PATH

can_install_tools() {
  [[ ${BRUIT_INSTALL:-yes} != no ]] && command -v micromamba > /dev/null
}

# fail_without_tool PACKAGE PROGRAM
fail_without_tool() {
  local version found=''
  if version=$(program_version "$2"); then found=" $(command -v "$2") has version $version."; fi
  fail "not found: $2 $(minimum_version "$1") or newer.$found" \
    'Add it to the PATH, or install micromamba, with which the set-up takes it from conda-forge.'
}

# install_tool PACKAGE PROGRAM...: the package has the same name in scripts/packages and on conda-forge.
install_tool() {
  local program
  find_program "$1" "$2" > /dev/null && return
  can_install_tools || fail_without_tool "$1" "$2"
  install_from_conda "$1" "$2" "$1=$(minimum_version "$1")"
  mkdir -p "$toolchain"
  for program in "${@:2}"; do ln -sf "../$1/bin/$program" "$toolchain/$program"; done
  hash -r
}

install_node() {
  install_tool nodejs node npm npx
}

# install_gcc PROCESSOR: installs GCC for x86_64 or aarch64, and sets $gcc to the prefix of its programs' paths.
#
# Its programs must use Debian's libraries, so conda-forge's C library and other dependencies are left out.
install_gcc() {
  local version platform=linux-${1/x86_64/64} host libraries=()
  can_install_tools || fail "not found: micromamba. The set-up needs it for conda-forge's GCC for $1."
  version=$(minimum_version g++)
  host=$(uname -m)
  if [[ $1 == "$host" ]]; then libraries=({libgcc,libgomp,libsanitizer,libstdcxx}"=$version"); fi
  install_from_conda "gcc-$1" "$1-conda-linux-gnu-g++" {gxx_impl,gcc_impl,libgcc-devel,libstdcxx-devel}"_$platform=$version" \
    {binutils,ld}"_impl_$platform" "${libraries[@]}" --no-deps
  gcc=$root/build/conda/gcc-$1/bin/$1-conda-linux-gnu-
}

# CMake checks the version of a compiler that CXX names.
install_compiler() {
  local gcc program
  [[ -z ${CXX:-} ]] || return 0
  find_program g++ c++ > /dev/null && return
  can_install_tools || fail_without_tool g++ c++
  install_gcc "$(uname -m)"
  mkdir -p "$toolchain"
  for program in cc c++ gcc g++; do
    printf '#!/usr/bin/env bash\nexec %q --sysroot=/ "$@"\n' "$gcc$program" > "$toolchain/$program"
    chmod +x "$toolchain/$program"
  done
  ln -sf "${gcc}gcov" "$toolchain/gcov"
  hash -r
}

install_toolchain() {
  install_tool cmake cmake ctest cpack
  install_compiler
}

# Puts Debian's interpreters first on the PATH, because they have the modules that the set-up installs, and a version
# manager's shims take ten times as long. Only the toolchain stays before them.
prefer_debian_interpreters() {
  local program path directories=/usr/bin
  for program in c++ cmake node; do
    if path=$(command -v "$program") && [[ $path != /usr/bin/* ]]; then directories=${path%/*}:$directories; fi
  done
  export PATH=$directories:$PATH
}

# install_clang: installs clang with its run-time libraries, and sets $clang to the options of CMake that select it.
# shellcheck disable=SC2034  # The callers read it.
install_clang() {
  local compiler library
  install_packages clang
  compiler=$(find_program clang-22 clang++-22 clang++) ||
    fail "not found: clang++$(or_newer "$(minimum_version clang-22)"). Install it, or add it to the PATH."
  clang=("-DCMAKE_CXX_COMPILER=$compiler")
  # By itself, clang would take the C++ library of Debian's older GCC.
  library=$(c++ -print-libgcc-file-name)
  if [[ $library == */libgcc.a ]]; then clang+=("-DCMAKE_CXX_FLAGS=--gcc-install-dir=\"${library%/*}\""); fi
}
