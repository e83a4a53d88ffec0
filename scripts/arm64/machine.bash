# shellcheck shell=bash
# An emulated Linux machine on arm64, made of Debian's packages. QEMU's user mode would not do, because it has neither
# ptrace nor seccomp. The machine has no network device. It sees the source tree as /source, and $machine/share as
# /share, which is all that it can change. Needs setup.bash and sysroot.bash.

readonly machine=${root:?}/build/arm64
# By the names that scripts/check-arm64 takes. Each package depends on the newest kernel of its series.
declare -rA kernel_packages=([6.1]=linux-image-arm64 [6.12]=linux-image-6.12-arm64 [6.12-16k]=linux-image-6.12-arm64-16k)

make_root() {
  local packages
  mapfile -t packages < <(package_lines arm64-machine | cut -d '|' -f 1)
  [[ $(cat "$machine/packages" 2> /dev/null) != "${packages[*]}" ]] || return 0
  logged_step 'unpacking the root file system' 'root file system unpacked' "$machine/root.log" \
    unpack_sysroot arm64 "$machine/root" "${packages[@]}" || exit "${exit_not_started:?}"
  echo "${packages[*]}" > "$machine/packages"
}

# add_module NAME: copies a module into the initramfs after those that it needs, unless the kernel contains it.
add_module() {
  local file needed copy=initramfs/modules/$1.ko
  file=$(find package -name "${1//[-_]/[-_]}.ko*" -print -quit)
  [[ -n $file && ! -e $copy ]] || return 0
  xz --decompress --force --stdout "$file" > "$copy" || return
  for needed in $(tr '\0' '\n' < "$copy" | sed -n 's/^depends=//p' | tr , ' '); do add_module "$needed" || return; done
  echo "$1" >> initramfs/modules/order
}

# unpack_kernel NAME DIRECTORY: leaves the kernel and an initramfs with its modules there.
unpack_kernel() (
  local package module
  rm -rf -- "$2"
  mkdir -p "$2"/{package,initramfs/{bin,dev,modules,lower,memory,new}} && cd "$2" || exit
  package=$(foreign_apt apt-cache depends "${kernel_packages[$1]}" | sed -n 's/^ *Depends: //p')
  foreign_apt apt-get download "$package" || exit
  dpkg-deb --fsys-tarfile ./*.deb | tar --extract --directory package --wildcards \
    './boot/*' '*/kernel/fs/*' '*/kernel/net/9p/*' '*/kernel/net/ipv4/*' '*/drivers/virtio/*' || exit
  # The last three serve tests: `ss` needs the first two of them, and the third starts emulators.
  for module in virtio_mmio 9pnet_virtio 9p overlay tcp_diag udp_diag binfmt_misc; do add_module "$module" || exit; done
  cp "$machine/root/bin/busybox" initramfs/bin && mv package/boot/vmlinuz-* image && rm -r package ./*.deb
)

make_kernel() {
  local directory=$machine/kernel-$1
  if [[ ! -e $directory/image ]]; then
    logged_step "unpacking Linux $1" "Linux $1 unpacked" "$machine/kernel.log" \
      with_foreign_apt arm64 "$machine/apt" unpack_kernel "$1" "$directory" || exit "$exit_not_started"
  fi
  cp "$root/scripts/arm64/init" "$directory/initramfs"
  (cd "$directory/initramfs" && find . | cpio --create --format newc --quiet) > "$directory/initramfs.cpio"
}

# run_in_machine KERNEL PROCESSOR COMMAND: boots, runs a shell command in /source, and returns its status.
run_in_machine() {
  local kernel=$machine/kernel-$1 status=$exit_not_started shares=() job share name is_read_only path
  job=$(mktemp --directory "$machine/share/job.XXXXXX")
  printf '%s\n' "$3" > "$job/command"
  for share in "root on $machine/root" "source on $root" "share off $machine/share"; do
    read -r name is_read_only path <<< "$share"
    shares+=(-fsdev "local,id=$name,path=${path//,/,,},security_model=none,readonly=$is_read_only"
      -device "virtio-9p-device,fsdev=$name,mount_tag=$name")
  done
  # The machine's clock counts 1 ns for each instruction, so the slowness of the emulator does not reach the sandbox's
  # watchdog. An idle machine leaps to its next timer. On a busy host, it can leap by many seconds in any program.
  timeout --foreground 1h qemu-system-aarch64 -machine virt -accel tcg -icount shift=0,sleep=off -cpu "$2" -m 2G \
    -nodefaults -nic none -display none -serial stdio -no-reboot "${shares[@]}" \
    -kernel "$kernel/image" -initrd "$kernel/initramfs.cpio" \
    -append "console=ttyAMA0 quiet loglevel=0 panic=-1 mitigations=off cryptomgr.notests job=/share/${job##*/}" \
    < /dev/null | sed --unbuffered 's/\r$//' || true
  [[ ! -s $job/status ]] || status=$(< "$job/status")
  rm -rf -- "$job"
  return "$status"
}
