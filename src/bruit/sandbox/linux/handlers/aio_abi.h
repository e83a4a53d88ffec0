// Include this instead of <linux/aio_abi.h>. Before glibc 2.36, the macros of that header break a
// <sys/mount.h> that follows in the same unit.
#pragma once

// clang-format off
#include <sys/mount.h>
#include <linux/aio_abi.h>
// clang-format on
