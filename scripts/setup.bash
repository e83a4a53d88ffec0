# Set-up shared by ./run and ./check: install what is missing, configure, build.
#
# To be sourced by bash with the repository's root in $root. Everything said goes to standard error,
# one line a step; the long output of each step goes to a log below build/, and its end is shown when
# the step fails. Nothing here asks a question, except sudo for a password at a terminal.

# Exit codes are those of `bruit`: 254 for bad arguments, 255 when the job could not be started. 130 is that of
# shells for what Ctrl-C has ended.
readonly exit_bad_arguments=254
readonly exit_not_started=255
readonly exit_interrupted=130

# Ctrl-C ends a step in ways of its own (ninja fails, cmake dies): whatever the step says, this is what the command
# says. What it becomes by exec ends as that does.
trap 'exit "$exit_interrupted"' INT

# Package lists older than this are fetched again before anything is installed: the mirror drops the
# files of a package as soon as an update replaces it.
readonly package_lists_age_minutes_max=$((24 * 60))

# shellcheck source=scripts/toolchain.bash
source "${BASH_SOURCE[0]%/*}/toolchain.bash"

# A compile job of Boost-heavy code takes up to about this much memory.
readonly memory_per_job_kib=$((2000 * 1024))

say() {
  printf 'bruit: %s\n' "$*" >&2
}

fail() {
  say "$@"
  exit "$exit_not_started"
}

fail_arguments() {
  say "$@"
  exit "$exit_bad_arguments"
}

# accept_only_help ARGUMENT...: for a script without arguments, which defines usage(). Returns only if there are none.
accept_only_help() {
  (($# > 0)) || return 0
  [[ $1 == -h || $1 == --help ]] || fail_arguments "unknown argument \"$1\" (try $0 --help)"
  usage
  exit 0
}

# --- one step with its log --------------------------------------------------------------------------

# logged_step DOING DONE LOG COMMAND...: runs COMMAND with its output in LOG, showing only how far it
# is (ninja's "[12/80]" counter, where there is one) and how long it has taken. Returns COMMAND's status.
logged_step() {
  local doing=$1 done_message=$2 log=$3
  shift 3
  local started=$SECONDS status=0
  "$@" 2>&1 < /dev/null | show_progress "$doing" "$log" || status=$?
  local took=$((SECONDS - started))
  if ((status != 0)); then
    say "$doing failed after $took s. The end of ${log#"$root"/}:"
    tail -n 60 "$log" >&2
  elif ((took > 1)); then
    say "$done_message in $took s (log: ${log#"$root"/})"
  fi
  return "$status"
}

# Copies standard input to a log. At a terminal one line shows the progress and is wiped at the end;
# elsewhere (a CI log) a line is printed at the start and then every half minute.
show_progress() {
  local doing=$1 log=$2
  local started=$SECONDS said=-1 line='' rest='' step='' read_status read_options=(-r)
  # Bash 3, which macOS ships, cannot tell a timeout from the end of the input.
  if ((BASH_VERSINFO[0] >= 4)); then read_options+=(-t 1); fi
  mkdir -p "${log%/*}"
  : > "$log"
  while true; do
    read_status=0
    # shellcheck disable=SC2162  # -r is among the options
    IFS= read "${read_options[@]}" rest || read_status=$?
    line+=$rest
    if ((read_status == 0)); then
      printf '%s\n' "$line" >> "$log"
      [[ $line =~ ^\[[0-9]+/[0-9]+\] ]] && step=" ${BASH_REMATCH[0]}"
      line=''
    elif ((read_status <= 128)); then
      printf '%s' "$line" >> "$log"  # the end of the input; above 128 only the second is over
      break
    fi
    local elapsed=$((SECONDS - started))
    if [[ -t 2 ]]; then
      ((elapsed > 0)) && printf '\r\033[Kbruit: %s%s, %d s' "$doing" "$step" "$elapsed" >&2
    elif ((said < 0 && elapsed > 0)); then
      say "$doing"
      said=$elapsed
    elif ((said > 0 && elapsed - said >= 30)); then
      say "$doing$step, $elapsed s"
      said=$elapsed
    fi
  done
  if [[ -t 2 ]]; then printf '\r\033[K' >&2; fi
}

# --- versions ---------------------------------------------------------------------------------------

# version_at_least VERSION MINIMUM: compares the leading numbers. VERSION may be Debian's, such as 1:14.0-55.7, whose
# epoch is ignored. The MINIMUM "-" accepts every version.
version_at_least() {
  [[ $2 == - ]] && return
  [[ ${1#*:} =~ ^[0-9]+(\.[0-9]+)* ]] || return 1
  local have need i
  IFS=. read -r -a have <<< "${BASH_REMATCH[0]}"
  IFS=. read -r -a need <<< "$2"
  for i in "${!need[@]}"; do
    ((10#${have[i]:-0} > 10#${need[i]})) && return 0
    ((10#${have[i]:-0} < 10#${need[i]})) && return 1
  done
  return 0
}

# minimum_version PACKAGE: the minimum version that scripts/packages gives for this Debian package.
minimum_version() {
  local purpose names minimum
  while IFS='|' read -r purpose names minimum _; do
    [[ $purpose != '#'* && /${names// /}/ == */"$1"/* ]] || continue
    printf '%s\n' "${minimum// /}"
    return
  done < "$root/scripts/packages"
  fail "scripts/packages does not list $1"
}

# program_version PROGRAM: the first version number that PROGRAM --version prints. Fails if there is none.
program_version() {
  [[ $("$1" --version 2> /dev/null < /dev/null) =~ [0-9]+(\.[0-9]+)+ ]] && printf '%s\n' "${BASH_REMATCH[0]}"
}

# find_program PACKAGE PROGRAM...: the path of the first PROGRAM that has the minimum version of PACKAGE, or failure.
find_program() {
  local minimum program
  minimum=$(minimum_version "$1") || return
  shift
  for program in "$@"; do
    if version_at_least "$(program_version "$program")" "$minimum"; then
      command -v "$program" && return
    fi
  done
  return 1
}

# --- packages ---------------------------------------------------------------------------------------

# package_lines PURPOSE...: the lines of scripts/packages for these purposes, as "names|minimum|description".
# $package_list may name another file of that form.
package_lines() {
  local purposes=" $* " purpose names minimum description
  while IFS='|' read -r purpose names minimum description; do
    purpose=${purpose// /}
    [[ -z $purpose || $purpose == '#'* || $purposes != *" $purpose "* ]] && continue
    printf '%s|%s|%s\n' "${names// /}" "${minimum// /}" "${description# }"
  done < "${package_list:-$root/scripts/packages}"
}

# missing_packages PURPOSE...: "names|minimum" for each of those lines of which no alternative is installed in the
# minimum version.
missing_packages() {
  local all_names=() installed names minimum status name version
  read -r -a all_names <<< "$(package_lines "$@" | cut -d '|' -f 1 | tr '/\n' '  ')"
  ((${#all_names[@]} > 0)) || return 0
  # dpkg-query prints what it knows and fails for what it does not; its failure says nothing new.
  installed=$(dpkg-query --show --showformat '${db:Status-Status} ${Package} ${Version}\n' "${all_names[@]}" \
    2> /dev/null || true)
  while IFS='|' read -r names minimum _; do
    while read -r status name version; do
      [[ $status == installed && /$names/ == */"$name"/* ]] && version_at_least "$version" "$minimum" && continue 2
    done <<< "$installed"
    printf '%s|%s\n' "$names" "$minimum"
  done < <(package_lines "$@")
}

# An active conda environment made from environment.yml takes precedence over the system's packages.
has_debian_packages() {
  [[ -n ${CONDA_PREFIX:-} && -d $CONDA_PREFIX/include/boost && -d $CONDA_PREFIX/include/CLI ]] && return 1
  command -v dpkg-query > /dev/null && command -v apt-get > /dev/null
}

# as_root COMMAND...: COMMAND as root, through sudo where needed. At a terminal sudo may ask for a
# password; elsewhere it must not.
as_root() {
  if ((EUID == 0)); then
    "$@"
  elif [[ -t 0 ]]; then
    sudo "$@"
  else
    sudo --non-interactive "$@"
  fi
}

apt_get() {
  as_root env DEBIAN_FRONTEND=noninteractive LC_ALL=C.UTF-8 \
    apt-get --quiet --yes --option DPkg::Lock::Timeout=300 "$@"
}

# Where this machine's apt gets Debian's packages from.
debian_mirror() {
  # shellcheck disable=SC2016  # apt's own placeholders
  apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' 'Origin: Debian' 'Label: Debian' | head -n 1
}

proxy_settings() {
  apt-config dump Acquire::http::Proxy
  apt-config dump Acquire::https::Proxy
}

package_lists_are_fresh() {
  local lists=/var/lib/apt/lists
  compgen -G "$lists/*_Packages*" > /dev/null &&
    [[ -n $(find "$lists" -maxdepth 1 -mmin "-$package_lists_age_minutes_max" -print -quit) ]]
}

update_package_lists() {
  logged_step 'fetching the package lists' 'package lists fetched' "$root/build/package-lists.log" \
    apt_get update
}

# offered_package NAMES MINIMUM: the first of "a/b/c" that apt can install in the minimum version, or nothing.
offered_package() {
  local name
  for name in ${1//\// }; do
    [[ $(LC_ALL=C apt-cache policy -- "$name" 2> /dev/null) =~ Candidate:\ ([0-9][^[:space:]]*) ]] || continue
    if version_at_least "${BASH_REMATCH[1]}" "$2"; then
      printf '%s\n' "$name"
      return
    fi
  done
}

# or_newer MINIMUM: the words that follow a name in a message.
or_newer() {
  [[ $1 == - ]] || printf ', version %s or newer' "$1"
}

# install_packages PURPOSE...: installs what is missing. Calls nothing but dpkg-query if nothing is.
# With BRUIT_INSTALL=no it never installs and leaves it to the build to find what it needs.
install_packages() {
  [[ ${BRUIT_INSTALL:-yes} == no ]] && return
  if [[ " $* " == *' build '* ]]; then install_toolchain; fi
  if ! has_debian_packages; then
    command -v ninja > /dev/null || fail "not found: ninja. $(how_to_get "$@")"
    install_chart_js
    return
  fi
  local missing=()
  mapfile -t missing < <(missing_packages "$@")
  ((${#missing[@]} == 0)) && return

  if ((EUID != 0)); then
    command -v sudo > /dev/null ||
      fail_with_packages 'you are not root and sudo is not installed' "${missing[@]%%[/|]*}"
    # Ask for the password now, before a progress line is on the terminal.
    as_root true || fail_with_packages 'sudo refused' "${missing[@]%%[/|]*}"
  fi

  if ! package_lists_are_fresh && ! update_package_lists; then
    say 'continuing with the existing package lists'
  fi

  local line names minimum name packages=()
  for line in "${missing[@]}"; do
    IFS='|' read -r names minimum <<< "$line"
    name=$(offered_package "$names" "$minimum")
    if [[ -z $name ]]; then
      fail "no package source of this system offers ${names//\// or }$(or_newer "$minimum"). $(how_to_get "$@")"
    fi
    packages+=("$name")
  done

  say "installing ${#packages[@]} Debian packages and their dependencies: ${packages[*]}"
  # --no-remove: never take away what somebody else put there (Debian lets only one Boost be installed).
  if ! logged_step 'installing packages' 'packages installed' "$root/build/packages.log" \
    apt_get install --no-install-recommends --no-remove "${packages[@]}"; then
    fail_with_packages 'apt-get could not install them' "${packages[@]}"
  fi
}

# unpack_package NAME: puts the files of a Debian package into build/unpacked/NAME, and runs none of its scripts.
unpack_package() {
  local target=$root/build/unpacked/$1
  rm -rf "$target.partial" && mkdir -p "$target.partial" &&
    (cd "$target.partial" && apt-get --quiet download "$1" && dpkg-deb --extract ./*.deb files) &&
    mv "$target.partial/files" "$target" && rm -r "$target.partial"
}

# unpack_packages PURPOSE...: for programs whose installation would start a service. A failure is only reported.
unpack_packages() {
  [[ ${BRUIT_INSTALL:-yes} != no ]] && has_debian_packages && command -v dpkg-deb > /dev/null || return 0
  local name
  for name in $(package_lines "$@" | cut -d '|' -f 1); do
    [[ -d $root/build/unpacked/$name ]] && continue
    # A download needs no root, so it is no reason to ask for a password.
    if ((EUID == 0)) && ! package_lists_are_fresh; then update_package_lists || true; fi
    logged_step "unpacking $name" "$name unpacked" "$root/build/unpacked.log" unpack_package "$name" ||
      say "continuing without $name; its tests will be skipped. Run apt-get update as root, and try again."
  done
}

# link_program DIRECTORY NAME CANDIDATE...: links the first candidate, a path or a name, that is a program.
link_program() {
  local link=$1/$2 name=$2 candidate path
  shift 2
  rm -f "$link"  # The PATH may contain this directory.
  for candidate in "$@"; do
    if path=$(command -v "$candidate"); then
      ln -s "$path" "$link"
      return
    fi
  done
  fail "not found: $name. Install it, or add it to the PATH."
}

# link_postgresql DIRECTORY: links the server's programs and psql. Root runs PostgreSQL as nobody, who cannot enter a
# directory such as /root. In that case the package is copied to a temporary directory, which later runs reuse.
link_postgresql() {
  local package=$root/build/unpacked/postgresql-15 bin=usr/lib/postgresql/15/bin copy=$root/build/postgresql-copy name
  if ((EUID == 0)) && [[ -d $package ]] && ! setpriv --reuid nobody test -x "$package/$bin/postgres"; then
    if [[ ! -O $copy ]]; then
      ln -sfn "$(mktemp -d -t bruit-postgresql.XXXXXX)" "$copy"
      say "the user nobody cannot reach $root, so PostgreSQL is copied to $(readlink "$copy")"
    fi
    cp -ru "$package/." "$copy"
    package=$(readlink "$copy")
    chmod -R a+rX "$package"
  fi
  for name in postgres initdb pg_ctl; do link_program "$1" "$name" "$package/$bin/$name" "$name"; done
  # Those in /usr/bin are slow wrappers in Perl.
  for name in psql pg_isready; do link_program "$1" "$name" "/$bin/$name" "$name"; done
}

# install_npm_packages SOURCE PREFIX DESCRIPTION: installs the versions of the lock file in SOURCE below PREFIX.
install_npm_packages() {
  local source=$1 prefix=$2
  [[ ${BRUIT_INSTALL:-yes} != no ]] || return 0
  cmp -s "$source/package-lock.json" "$prefix/installed.json" && return
  mkdir -p "$prefix"
  cp "$source/package.json" "$source/package-lock.json" "$prefix"
  logged_step "installing $3" "$3 installed" "$prefix.log" \
    npm ci --prefix "$prefix" --include=dev --ignore-scripts --no-audit --no-fund &&
    cp "$source/package-lock.json" "$prefix/installed.json"
}

# install_from_conda DIRECTORY PROGRAM PACKAGE...: fills build/conda/DIRECTORY. Does nothing without micromamba.
install_from_conda() {
  local prefix=$root/build/conda/$1 name=$2
  if [[ ! -e $prefix/bin/$name && ${BRUIT_INSTALL:-yes} != no ]] && command -v micromamba > /dev/null; then
    logged_step "installing $3" "$3 installed" "$root/build/conda.log" \
      micromamba create --yes --prefix "$prefix" --override-channels --channel conda-forge "${@:3}" ||
      exit "$exit_not_started"
  fi
}

# Makes BRUIT an absolute path, if the user has set it.
resolve_given_bruit() {
  local path
  [[ -n ${BRUIT:-} ]] || return 0
  path=$(command -v "$BRUIT") || fail "not found: $BRUIT. Set BRUIT to a bruit program, or unset it to build one."
  BRUIT=$(realpath "$path")
}

# Reads the arguments [--unpack] [PATTERN] of a field script, which defines `usage`, into $only_unpack and $pattern.
# shellcheck disable=SC2034  # The scripts read these variables.
read_field_arguments() {
  local argument
  only_unpack=no pattern=''
  for argument in "$@"; do
    case $argument in
      --unpack) only_unpack=yes ;;
      -h | --help)
        usage
        exit 0
        ;;
      -*) fail_arguments "unknown argument \"$argument\" (try scripts/${0##*/} --help)" ;;
      *)
        [[ -z $pattern ]] || fail_arguments "there are two patterns, \"$pattern\" and \"$argument\"; give one"
        pattern=$argument
        ;;
    esac
  done
  resolve_given_bruit
}

# build_unless_given TARGET...: does nothing if BRUIT names a program.
build_unless_given() {
  [[ -z ${BRUIT:-} ]] || return 0
  install_packages build
  # An existing build keeps its options. A new one does without the libraries of the other tests.
  [[ -e $root/build/release/build.ninja ]] || configure release -DBUILD_TESTING=OFF
  build release "$@"
}

# fail_with_packages REASON PACKAGE...
fail_with_packages() {
  local reason=$1
  shift
  say "packages are missing, and $reason. To install them manually, as root:"
  printf '    apt-get install --no-install-recommends %s\n' "$*" >&2
  exit "$exit_not_started"
}

# needed_things PURPOSE...: a list for people whose system has no Debian packages.
needed_things() {
  local minimum description
  while IFS='|' read -r _ minimum description; do
    printf '\n  * %s%s' "$description" "$(or_newer "$minimum")"
  done < <(package_lines "$@")
}

# how_to_get PURPOSE...: the two ways to set up a system that apt cannot serve.
how_to_get() {
  printf '%s\n' 'conda-forge has everything that bruit needs. With micromamba, mamba or conda:' \
    "    micromamba create --file '$root/environment.yml'" '    micromamba activate bruit'
  printf 'Or install the following yourself and set BRUIT_INSTALL=no:%s\n' "$(needed_things tool "$@")"
}

# conda-forge has no Chart.js, so it comes from npm. src/bruit/report/CMakeLists.txt knows this directory.
install_chart_js() {
  local prefix=$root/build/npm
  [[ -d $prefix/node_modules/chart.js ]] && return
  command -v npm > /dev/null || return 0  # CMake finds another copy, or reports that there is none.
  logged_step 'installing Chart.js' 'Chart.js installed' "$root/build/npm.log" \
    npm install --prefix "$prefix" --no-audit --no-fund --ignore-scripts chart.js@3.9.1 || true
}

# --- configure and build ----------------------------------------------------------------------------

# parallel_jobs: CMAKE_BUILD_PARALLEL_LEVEL if it is set. Otherwise one for each core, fewer where memory is short.
parallel_jobs() {
  if [[ ${CMAKE_BUILD_PARALLEL_LEVEL:-} =~ ^[1-9][0-9]*$ ]]; then
    printf '%d\n' "$CMAKE_BUILD_PARALLEL_LEVEL"
    return
  fi
  local cores memory_kib jobs
  cores=$(getconf _NPROCESSORS_ONLN 2> /dev/null || echo 1)
  command -v nproc > /dev/null && cores=$(nproc)
  jobs=$cores
  if [[ -r /proc/meminfo ]]; then
    memory_kib=$(sed -n 's/^MemAvailable: *\([0-9]*\) kB$/\1/p' /proc/meminfo)
    if [[ -n $memory_kib ]] && ((memory_kib / memory_per_job_kib < jobs)); then
      jobs=$((memory_kib / memory_per_job_kib))
    fi
  fi
  printf '%d\n' "$((jobs > 0 ? jobs : 1))"
}

# configure PRESET CMAKE-OPTIONS...
configure() {
  local preset=$1
  shift
  local build="$root/build/$preset"
  mkdir -p "$build" 2> /dev/null || true
  [[ -w $build ]] || fail "cannot write to $build. If root created it, remove it or change its owner."
  # Presets are looked up in the current directory.
  if ! (cd "$root" && logged_step 'configuring' 'configured' "$build/configure.log" \
    cmake --preset "$preset" -DBRUIT_QUICK_BUILD=ON "$@"); then
    if ! has_debian_packages || [[ ${BRUIT_INSTALL:-yes} == no ]]; then
      say "$(how_to_get build test)"
    fi
    exit "$exit_not_started"
  fi
}

# build PRESET TARGET...
build() {
  local preset=$1
  shift
  local build="$root/build/$preset"
  NINJA_STATUS='[%f/%t] ' logged_step 'building' 'built' "$build/build.log" \
    cmake --build "$build" --parallel "$(parallel_jobs)" --target "$@" || exit "$exit_not_started"
}

# one_at_a_time COMMAND...: two set-ups at once in one clone (./run and ./check) wait for each other.
# COMMAND runs in a subshell.
one_at_a_time() {
  mkdir -p "$root/build" 2> /dev/null || true
  [[ -w $root/build ]] || fail "cannot write to $root/build. If root created it, remove it or change its owner."
  (
    if command -v flock > /dev/null; then
      flock --nonblock 9 || {
        say 'waiting for another ./run or ./check in this clone to finish its set-up'
        flock 9
      }
    fi
    "$@" 9>&-
  ) 9> "$root/build/set-up.lock"
}
