#include "bruit/sandbox/linux/filter/call_classes.h"

#include <algorithm>
#include <string_view>

#include "bruit/sandbox/linux/calls.h"
#include "bruit/sandbox/linux/filter/call_names.h"

namespace bruit::sandbox {
namespace {

constexpr std::string_view harmless_calls =
    // Memory.
    "mprotect munmap brk mremap mincore madvise mlock mlock2 munlock mlockall munlockall "
    "remap_file_pages mbind set_mempolicy get_mempolicy set_mempolicy_home_node membarrier "
    "memfd_create memfd_secret pkey_mprotect pkey_alloc pkey_free map_shadow_stack mseal "
    // Files, whose contents are inputs of the test. For their times, see file_time_calls.h.
    "fstat lseek pwrite64 pwritev sync syncfs sync_file_range truncate "
    "ftruncate fallocate fadvise64 readahead copy_file_range getcwd fchdir rename renameat "
    "renameat2 rmdir link linkat unlink unlinkat symlink symlinkat chmod fchmod fchmodat "
    "fchmodat2 chown fchown lchown fchownat umask utime utimes futimesat utimensat mknod "
    "mknodat fstatfs ustat sysfs name_to_handle_at setxattr lsetxattr fsetxattr setxattrat "
    "getxattr lgetxattr fgetxattr getxattrat listxattr llistxattr flistxattr listxattrat "
    "removexattr lremovexattr fremovexattr removexattrat file_getattr file_setattr statmount "
    "listmount "
    // New descriptors, whose uses are emulated or reported.
    "pipe pipe2 socket socketpair listen getsockname getpeername eventfd eventfd2 epoll_create "
    "epoll_create1 signalfd signalfd4 inotify_init inotify_init1 inotify_rm_watch "
    // The caller's own state. ptrace reports the end of a thread without the filter.
    "rt_sigprocmask rt_sigreturn rt_sigpending sigaltstack restart_syscall exit exit_group "
    "arch_prctl modify_ldt set_thread_area get_thread_area set_robust_list personality "
    "getrlimit setrlimit getuid geteuid getresuid getgid getegid getresgid getgroups "
    "setgroups lsm_get_self_attr "
    // Constants of the system.
    "uname sched_get_priority_max sched_get_priority_min lsm_list_modules "
    // Linux has removed these, or never had them.
    "uselib _sysctl create_module get_kernel_syms query_module nfsservctl getpmsg putpmsg "
    "afs_syscall tuxcall security vserver epoll_ctl_old epoll_wait_old lookup_dcookie ";

constexpr std::string_view absent_calls =
    // These could wait unseen.
    "io_uring_setup io_uring_enter io_uring_register futex_waitv futex_wait futex_wake "
    "futex_requeue "
    // The kernel would write the real CPU's number into the program's memory.
    "rseq "
    // Many kernels lack Landlock, so programs ask first.
    "landlock_create_ruleset landlock_add_rule landlock_restrict_self ";

constexpr std::string_view reported_calls =
    // They wait, or end a wait, in ways that the sandbox does not follow.
    "recvmmsg sendmmsg vmsplice io_setup io_destroy io_submit io_cancel io_getevents "
    "io_pgetevents fanotify_init fanotify_mark userfaultfd pidfd_getfd "
    "open_by_handle_at "
    // They share state with processes outside the test.
    "shmget shmat shmctl shmdt semget semop semtimedop semctl msgget msgsnd msgrcv msgctl "
    "mq_open mq_unlink mq_timedsend mq_timedreceive mq_notify mq_getsetattr add_key request_key "
    "keyctl "
    // They read or set the real clock, or measure the real machine.
    "adjtimex clock_adjtime settimeofday clock_settime perf_event_open syslog cachestat "
    // They change what the tracer can see or do.
    "ptrace seccomp unshare setns chroot pivot_root lsm_set_self_attr process_madvise "
    "process_mrelease "
    // They administer the system.
    "mount umount2 open_tree open_tree_attr move_mount fsopen fsconfig fsmount fspick "
    "mount_setattr swapon swapoff reboot sethostname setdomainname iopl ioperm init_module "
    "finit_module delete_module kexec_load kexec_file_load quotactl quotactl_fd acct vhangup "
    "bpf migrate_pages move_pages ";

}  // namespace

const std::vector<ClassifiedCall>& classified_calls() {
  static const auto all = [] {
    std::vector<ClassifiedCall> calls;
    for (const CallRule& rule : call_rules()) calls.push_back({rule.number, CallClass::emulated});
    for (const auto& [names, call_class] : {std::pair(harmless_calls, CallClass::harmless),
                                            std::pair(absent_calls, CallClass::absent),
                                            std::pair(reported_calls, CallClass::reported)}) {
      for (const long number : numbers_of_calls(names)) calls.push_back({number, call_class});
    }
    std::sort(calls.begin(), calls.end(),
              [](const auto& left, const auto& right) { return left.number < right.number; });
    return calls;
  }();
  return all;
}

}  // namespace bruit::sandbox
