# shellcheck shell=bash
# Unpacks Debian's packages for any architecture. apt works on a state of its own, so this needs no root, and the system
# gains no foreign architecture.

# with_foreign_apt ARCHITECTURE STATE COMMAND...: runs COMMAND with fresh package lists, which foreign_apt uses. The
# directory STATE holds them meanwhile.
with_foreign_apt() {
  local apt_architecture=$1 apt_state=$2
  shift 2
  rm -rf -- "$apt_state"
  mkdir -p "$apt_state/lists/partial" "$apt_state/archives/partial"
  touch "$apt_state/status"
  # The system's configuration directory may hold hooks that clean its cache, but also the proxy.
  apt-config dump Acquire > "$apt_state/apt.conf"
  printf 'Dir::Etc::Parts "%s";\n' "$apt_state/lists/partial" >> "$apt_state/apt.conf"
  # A third-party source may lack the architecture. COMMAND fails if a package is missing.
  foreign_apt apt-get update || true
  "$@" && rm -rf -- "$apt_state"
}

# foreign_apt PROGRAM ARGUMENT...: apt-get or apt-cache, within with_foreign_apt.
foreign_apt() {
  APT_CONFIG=$apt_state/apt.conf "$1" --quiet -o "APT::Architecture=$apt_architecture" \
    -o "APT::Architectures=$apt_architecture" -o "Dir::State::Lists=$apt_state/lists" \
    -o "Dir::State::status=$apt_state/status" -o "Dir::Cache=$apt_state" \
    -o "Dir::State::extended_states=$apt_state/extended_states" -o Debug::NoLocking=true "${@:2}"
}

extract_foreign_packages() {
  local package
  foreign_apt apt-get install --yes --download-only --no-install-recommends "${@:2}" || return
  for package in "$apt_state"/archives/*.deb; do dpkg-deb --extract "$package" "$1" || return; done
}

# unpack_sysroot ARCHITECTURE DIRECTORY PACKAGE...: replaces DIRECTORY with the files of the packages and of their
# dependencies. It runs none of their scripts.
unpack_sysroot() {
  rm -rf -- "$2"
  mkdir -p "$2"
  with_foreign_apt "$1" "$2.apt" extract_foreign_packages "${@:2}"
}
