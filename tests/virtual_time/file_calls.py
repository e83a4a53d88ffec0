"""Each system call that can change a file, as Perl that makes it, and the calls that cannot."""

# The arguments of the script are the number of the call, a file and an empty directory.
PRELUDE = r"""
my ($number, $file, $directory) = @ARGV;
my ($here, $no_follow, $empty_path, $data, $own, @kept) = (-100, 0x100, 0x1000, "new", "$file.own");
my ($vector, $owner) = (pack("pQ", $data, 3), $> || 1);
sub call { my @arguments = @_; syscall($number + 0, @arguments) }
sub opened { sysopen(my $handle, $_[0], $_[1]) or exit; push @kept, $handle; fileno($handle) }
sub reader { opened($file, 0) }
sub writer { opened($file, 2) }
sub own { open(my $handle, ">", $own); print $handle $data; $own }
sub source { own(); opened($own, 0) }
sub filled_pipe { pipe(my $from, my $to); syswrite($to, $data); push @kept, $from; fileno($from) }
sub store_at { syscall($ENV{SYS_read} + 0, source(), $_[0], 3) }
"""

# A key is the name of the call, and then what tells it from other rows of that call.
CHANGES = {
    "open": "call($file, 01001)",
    "creat": "call($file, 0644)",
    "openat": "call($here, $file, 01001)",
    "openat for reading": "call($here, $file, 01000)",
    "openat through /proc": 'call($here, "/proc/self/fd/" . reader(), 01001)',
    "openat2": 'call($here, $file, pack("QQQ", 01001, 0, 0), 24)',
    "write": "call(writer(), $data, 3)",
    "write to stdout": 'open(STDOUT, ">>", $file); call(1, $data, 3)',
    "writev": "call(writer(), $vector, 1)",
    "pwrite64": "call(writer(), $data, 3, 0)",
    "pwritev": "call(writer(), $vector, 1, 0, 0)",
    "pwritev2": "call(writer(), $vector, 1, 0, 0, 0)",
    "sendfile": "call(writer(), source(), 0, 3)",
    "splice": "call(filled_pipe(), 0, writer(), 0, 3, 0)",
    "copy_file_range": "call(source(), 0, writer(), 0, 3, 0)",
    "io_submit": 'my $context = pack("Q", 0); syscall($ENV{SYS_io_setup} + 0, 1, $context); '
                 'my $request = pack("x16SSLpQx24", 1, 0, writer(), $data, 3); '
                 'call(unpack("Q", $context), 1, pack("P", $request))',
    "mmap": "store_at(call(0, 3, 3, 1, writer(), 0))",
    "mprotect": "my $at = syscall($ENV{SYS_mmap} + 0, 0, 3, 1, 1, writer(), 0); call($at, 3, 3); store_at($at)",
    "madvise": "call(syscall($ENV{SYS_mmap} + 0, 0, 4096, 3, 1, writer(), 0), 4096, 9)",
    "truncate": "call($file, 1)",
    "ftruncate": "call(writer(), 1)",
    "fallocate": "call(writer(), 0, 0, 9000)",
    "ioctl for a clone": "call(writer(), 0x40049409, source())",
    "ioctl for flags": 'my $flags = pack("Q", 0); syscall($number + 0, reader(), 0x80086601, $flags); '
                       'call(reader(), 0x40086602, $flags | pack("Q", 0x40))',
    "file_setattr": 'call($here, $file, pack("Qx16", 0x80), 24, 0)',
    "chmod": "call($file, 0600)",
    "chmod of a directory": "call($directory, 0700)",
    "fchmod": "call(reader(), 0600)",
    "fchmodat": "call($here, $file, 0600)",
    "fchmodat2": "call($here, $file, 0600, 0)",
    "chown": "call($file, $owner, -1)",
    "lchown": "call($file, $owner, -1)",
    "fchown": "call(reader(), $owner, -1)",
    "fchownat": "call($here, $file, $owner, -1, $no_follow)",
    "fchownat by descriptor": 'call(opened($file, 010000000), "", $owner, -1, $empty_path)',
    "utime": "call($file, 0)",
    "utimes": "call($file, 0)",
    "futimesat": "call($here, $file, 0)",
    "utimensat": "call($here, $file, 0, 0)",
    "utimensat by descriptor": "call(reader(), 0, 0, 0)",
    "setxattr": 'call($file, "user.note", $data, 3, 0)',
    "lsetxattr": 'call($file, "user.note", $data, 3, 0)',
    "fsetxattr": 'call(reader(), "user.note", $data, 3, 0)',
    "setxattrat": 'call($here, $file, 0, "user.note", $vector, 16)',
    "removexattr": 'call($file, "user.note")',
    "lremovexattr": 'call($file, "user.note")',
    "fremovexattr": 'call(reader(), "user.note")',
    "removexattrat": 'call($here, $file, 0, "user.note")',
    "unlink": "call($file)",
    "unlinkat": "call($here, $file, 0)",
    "unlinkat of a directory": "call($here, $directory, 0x200)",
    "rmdir": "call($directory)",
    "rename": "call($file, $own)",
    "rename over it": "call(own(), $file)",
    "renameat of a directory": "call($here, $directory, $here, $own)",
    "renameat2 as an exchange": "call($here, own(), $here, $file, 2)",
    "link": 'call($file, $own); open(my $link, ">", $own)',
    "linkat": "call($here, $file, $here, $own, 0x400); open(my $link, '<', $own); unlink($own); chmod(0600, $link)",
    "symlink": 'call($file, $own); open(my $link, ">", $own)',
    "symlinkat": 'call($file, $here, $own); open(my $link, ">", $own)',
}
# These fail, or need privileges.
FAILING = {
    "openat2 in its own root": '$file =~ m{(.*)(/.*)}; call(opened("$1", 0), "$2", pack("QQQ", 01001, 0, 0x10), 24)',
    "open_by_handle_at": 'my ($handle, $mount) = (pack("Lx132", 128), pack("Q", 0)); '
                         'syscall($ENV{SYS_name_to_handle_at} + 0, $here, $file, $handle, $mount, 0x400); '
                         'call(reader(), $handle, 01001)',
    "mkdir": "call($directory, 0700)",
    "mkdirat": "call($here, $directory, 0700)",
    "mknod": "call($file, 0100600, 0)",
    "mknodat": "call($here, $file, 0100600, 0)",
    "bind": 'socket(my $socket, 1, 1, 0); call(fileno($socket), pack("SZ108", 1, $file), 110)',
}
# No test makes these calls, because they would change the machine itself. They need the privileges of its
# administrator, and the sandbox reports each.
ADMINISTRATIVE = """
acct swapon swapoff mount umount2 move_mount fsopen fsconfig fsmount fspick open_tree open_tree_attr mount_setattr
pivot_root quotactl quotactl_fd fanotify_init fanotify_mark bpf init_module finit_module
""".split()
WITHOUT_EFFECT_ON_FILES = """
_sysctl accept accept4 access add_key adjtimex afs_syscall alarm arch_prctl brk cachestat capget capset chdir chroot
clock_adjtime clock_getres clock_gettime clock_nanosleep clock_settime clone clone3 close close_range connect
create_module delete_module dup dup2 dup3 epoll_create epoll_create1 epoll_ctl epoll_ctl_old epoll_pwait epoll_pwait2
epoll_wait epoll_wait_old eventfd eventfd2 execve execveat exit exit_group faccessat faccessat2 fadvise64 fchdir fcntl
fdatasync fgetxattr file_getattr flistxattr flock fork fstat fstatfs fsync futex get_kernel_syms get_mempolicy
get_robust_list get_thread_area getcpu getcwd getdents getdents64 getegid geteuid getgid getgroups getitimer getpeername
getpgid getpgrp getpid getpmsg getppid getpriority getrandom getresgid getresuid getrlimit getrusage getsid getsockname
getsockopt gettid gettimeofday getuid getxattr getxattrat inotify_add_watch inotify_init inotify_init1 inotify_rm_watch
io_cancel io_destroy io_getevents io_pgetevents io_setup ioperm iopl ioprio_get ioprio_set kcmp kexec_file_load
kexec_load keyctl kill landlock_add_rule landlock_create_ruleset landlock_restrict_self lgetxattr listen listmount
listxattr listxattrat llistxattr lookup_dcookie lseek lsm_get_self_attr lsm_list_modules lsm_set_self_attr lstat
map_shadow_stack mbind membarrier memfd_create memfd_secret migrate_pages mincore mlock mlock2 mlockall modify_ldt
move_pages mq_getsetattr mq_notify mq_open mq_timedreceive mq_timedsend mq_unlink mremap mseal msgctl msgget msgrcv
msgsnd msync munlock munlockall munmap name_to_handle_at nanosleep newfstatat nfsservctl pause perf_event_open
personality pidfd_getfd pidfd_open pidfd_send_signal pipe pipe2 pkey_alloc pkey_free pkey_mprotect poll ppoll prctl
pread64 preadv preadv2 prlimit64 process_madvise process_mrelease process_vm_readv process_vm_writev pselect6 ptrace
putpmsg query_module read readahead readlink readlinkat readv reboot recvfrom recvmmsg recvmsg remap_file_pages
request_key restart_syscall rt_sigaction rt_sigpending rt_sigprocmask rt_sigqueueinfo rt_sigreturn rt_sigsuspend
rt_sigtimedwait rt_tgsigqueueinfo sched_get_priority_max sched_get_priority_min sched_getaffinity sched_getattr
sched_getparam sched_getscheduler sched_rr_get_interval sched_setaffinity sched_setattr sched_setparam
sched_setscheduler sched_yield seccomp security select semctl semget semop semtimedop sendmmsg sendmsg sendto
set_mempolicy set_mempolicy_home_node set_robust_list set_thread_area set_tid_address setdomainname setfsgid setfsuid
setgid setgroups sethostname setitimer setns setpgid setpriority setregid setresgid setresuid setreuid setrlimit setsid
setsockopt settimeofday setuid shmat shmctl shmdt shmget shutdown sigaltstack signalfd signalfd4 socket socketpair stat
statfs statmount statx sync sync_file_range syncfs sysfs sysinfo syslog tee tgkill time timer_create timer_delete
timer_getoverrun timer_gettime timer_settime timerfd_create timerfd_gettime timerfd_settime times tkill tuxcall umask
uname unshare uselib userfaultfd ustat vfork vhangup vmsplice vserver wait4 waitid
""".split()
