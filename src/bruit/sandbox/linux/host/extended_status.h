// The kernel's struct statx, which older C libraries lack.
#pragma once

#include <sys/stat.h>
#include <sys/sysmacros.h>

#include <array>
#include <cstdint>

namespace bruit::sandbox {

struct ExtendedStatus {
  static constexpr std::uint32_t has_birth = 0x800;  // STATX_BTIME, in `mask`
  struct Time {
    std::int64_t seconds;
    std::uint32_t nanoseconds, reserved;
  };
  std::uint32_t mask, block_size;
  std::uint64_t attributes;
  std::uint32_t links, user, group;
  std::uint16_t mode, spare;
  std::uint64_t inode, size, blocks, attributes_mask;
  Time access, birth, change, modification;
  std::array<std::uint32_t, 2> special_device, device;
  std::array<std::uint64_t, 14> later_fields;

  // Of the times, it has only that of the last modification.
  static ExtendedStatus of(const struct stat& file) {
    constexpr std::uint32_t basic_fields = 0x7ff;  // STATX_BASIC_STATS
    ExtendedStatus status{};
    status.mask = basic_fields;
    status.block_size = static_cast<std::uint32_t>(file.st_blksize);
    status.links = static_cast<std::uint32_t>(file.st_nlink);
    status.user = file.st_uid;
    status.group = file.st_gid;
    status.mode = static_cast<std::uint16_t>(file.st_mode);
    status.inode = file.st_ino;
    status.size = static_cast<std::uint64_t>(file.st_size);
    status.blocks = static_cast<std::uint64_t>(file.st_blocks);
    status.modification.seconds = file.st_mtim.tv_sec;
    status.modification.nanoseconds = static_cast<std::uint32_t>(file.st_mtim.tv_nsec);
    status.device = {major(file.st_dev), minor(file.st_dev)};
    return status;
  }
};
static_assert(sizeof(ExtendedStatus) == 0x100);

}  // namespace bruit::sandbox
