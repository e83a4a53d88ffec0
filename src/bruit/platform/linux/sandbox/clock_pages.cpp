#include "bruit/platform/linux/sandbox/clock_pages.h"

#include <elf.h>
#include <sys/mman.h>

#include <cstring>
#include <ctime>
#include <new>

#include "bruit/platform/linux/sandbox/throw_error.h"

// The functions of the vDSO, which are copied to offset 1024 of the first page. Label 1 takes a
// clock id in edi, and returns seconds in rax and nanoseconds in rdx. 0x921 has a bit for each wall
// clock, and call 24 is sched_yield. bruit_vdso_finish_write is for ClockPages::finish_write().
// The numbers after label 2 are those of ClockPages::read().
asm(R"(
  .pushsection .rodata
  .globl bruit_vdso_clock_gettime, bruit_vdso_gettimeofday, bruit_vdso_time, bruit_vdso_end
  .hidden bruit_vdso_clock_gettime, bruit_vdso_gettimeofday, bruit_vdso_time, bruit_vdso_end
  .globl bruit_vdso_getcpu, bruit_vdso_finish_write, bruit_vdso_injected_call
  .hidden bruit_vdso_getcpu, bruit_vdso_finish_write, bruit_vdso_injected_call
bruit_vdso_clock_gettime:
0:call 1f
  mov %rax, (%rsi)
  mov %rdx, 8(%rsi)
  xor %eax, %eax
  ret
bruit_vdso_gettimeofday:
  test %rsi, %rsi
  jz 6f
  movq $0, (%rsi)
6:mov %rdi, %rsi
  xor %edi, %edi
  call 1f
  test %rsi, %rsi
  jz 4f
  mov %rax, (%rsi)
  mov %rdx, %rax
  xor %edx, %edx
  mov $1000, %ecx
  div %rcx
  mov %rax, 8(%rsi)
4:xor %eax, %eax
  ret
bruit_vdso_time:
  mov %rdi, %rsi
  xor %edi, %edi
  call 1f
  test %rsi, %rsi
  jz 5f
  mov %rax, (%rsi)
5:ret
1:lea 0b + 4096 - 1024(%rip), %r8
  decq 16(%r8)
  jns 2f
  mov $24, %eax
  syscall
2:addq $1100, (%r8)
  decq 24(%r8)
  jns 9f
  movq $14, 24(%r8)
  addq $15000, (%r8)
9:mov (%r8), %rax
  cmp $11, %edi
  ja 3f
  mov $0x921, %ecx
  bt %edi, %ecx
  jnc 3f
  add 8(%r8), %rax
3:xor %edx, %edx
  mov $1000000000, %ecx
  div %rcx
  ret
bruit_vdso_getcpu:
  xor %eax, %eax
  test %rdi, %rdi
  jz 6f
  mov %eax, (%rdi)
6:test %rsi, %rsi
  jz 5f
  mov %eax, (%rsi)
5:ret
bruit_vdso_injected_call:
  syscall
  int3
bruit_vdso_finish_write:
  push %rsi
  push %rdx
7:add %rax, %rsi
  sub %rax, %rdx
  jz 8f
  mov $1, %eax
  syscall
  test %rax, %rax
  jg 7b
8:mov (%rsp), %rax
  sub %rdx, %rax
  pop %rdx
  pop %rsi
  ret $128
bruit_vdso_end:
  .popsection
)");
extern "C" const char bruit_vdso_clock_gettime[], bruit_vdso_gettimeofday[], bruit_vdso_time[],
    bruit_vdso_getcpu[], bruit_vdso_injected_call[], bruit_vdso_finish_write[], bruit_vdso_end[];

namespace bruit::platform::sandbox {
namespace {

constexpr Word vdso_code_offset = 1024;
// With less, a program that reads microseconds could see the same time twice, unlike in real time.
constexpr Nanos clock_read_cost(1100);
// Runtimes calibrate by doubling some work until it takes a few microseconds. Work takes no virtual
// time, so such a loop ends only at a slow read. The period is odd, because loops read in pairs.
constexpr std::int64_t reads_per_slow_read = 15;
constexpr Nanos slow_read_delay = std::chrono::microseconds(15);

constexpr char vdso_names[] =
    "\0__vdso_clock_gettime\0__vdso_gettimeofday\0__vdso_time\0__vdso_getcpu\0LINUX_2.6";

// The smallest ELF image in which libc and Go find the functions. It has no getrandom, so programs
// make that system call.
struct VdsoImage {
  Elf64_Ehdr header;
  std::array<Elf64_Phdr, 2> segments;
  std::array<Elf64_Dyn, 8> dynamic;
  std::array<Elf64_Sym, 5> symbols;
  std::array<Elf64_Word, 8> hash;
  Elf64_Verdef version;  // Go crashes without one.
  Elf64_Verdaux version_name;
  std::array<Elf64_Versym, 5> symbol_versions;
  std::array<char, sizeof vdso_names> strings;
};
static_assert(sizeof(VdsoImage) <= vdso_code_offset);

Word offset_in_code(const char* label) {
  return reinterpret_cast<Word>(label) - reinterpret_cast<Word>(bruit_vdso_clock_gettime);
}

Elf64_Word offset_of_name(std::string_view name) {
  return static_cast<Elf64_Word>(std::string_view(vdso_names, sizeof vdso_names).find(name));
}

Elf64_Sym vdso_symbol(std::string_view name, const char* label) {
  return {.st_name = offset_of_name(name),
          .st_info = ELF64_ST_INFO(STB_GLOBAL, STT_FUNC),
          .st_other = 0,
          .st_shndx = 1,
          .st_value = vdso_code_offset + offset_in_code(label),
          .st_size = 1};
}

void write_vdso(char* page) {
  constexpr Word whole = ClockPages::page_size;
  constexpr Word dynamic = offsetof(VdsoImage, dynamic);
  constexpr Elf64_Word hash_of_version_name = 0x3ae75f6;
  VdsoImage image{};
  std::memcpy(image.header.e_ident, ELFMAG, SELFMAG);
  image.header.e_ident[EI_CLASS] = ELFCLASS64;
  image.header.e_ident[EI_DATA] = ELFDATA2LSB;
  image.header.e_ident[EI_VERSION] = EV_CURRENT;
  image.header.e_type = ET_DYN;
  image.header.e_machine = EM_X86_64;
  image.header.e_version = EV_CURRENT;
  image.header.e_phoff = offsetof(VdsoImage, segments);
  image.header.e_ehsize = sizeof(Elf64_Ehdr);
  image.header.e_phentsize = sizeof(Elf64_Phdr);
  image.header.e_phnum = 2;
  image.segments = {{{PT_LOAD, PF_R | PF_X, 0, 0, 0, whole, whole, whole},
                     {PT_DYNAMIC, PF_R, dynamic, dynamic, dynamic, sizeof image.dynamic,
                      sizeof image.dynamic, alignof(Elf64_Dyn)}}};
  image.dynamic = {{{DT_HASH, {offsetof(VdsoImage, hash)}},
                    {DT_SYMTAB, {offsetof(VdsoImage, symbols)}},
                    {DT_STRTAB, {offsetof(VdsoImage, strings)}},
                    {DT_STRSZ, {sizeof vdso_names}},
                    {DT_SYMENT, {sizeof(Elf64_Sym)}},
                    {DT_VERDEF, {offsetof(VdsoImage, version)}},
                    {DT_VERSYM, {offsetof(VdsoImage, symbol_versions)}},
                    {DT_NULL, {0}}}};
  image.symbols = {Elf64_Sym{}, vdso_symbol("__vdso_clock_gettime", bruit_vdso_clock_gettime),
                   vdso_symbol("__vdso_gettimeofday", bruit_vdso_gettimeofday),
                   vdso_symbol("__vdso_time", bruit_vdso_time),
                   vdso_symbol("__vdso_getcpu", bruit_vdso_getcpu)};
  image.hash = {1, 5, 1, 0, 2, 3, 4, 0};  // one bucket, which chains all symbols
  image.version = {VER_DEF_CURRENT, 0, 2, 1, hash_of_version_name, sizeof(Elf64_Verdef), 0};
  image.version_name = {offset_of_name("LINUX_2.6"), 0};
  image.symbol_versions = {0, 2, 2, 2, 2};
  std::memcpy(image.strings.data(), vdso_names, sizeof vdso_names);
  std::memcpy(page, &image, sizeof image);
  std::memcpy(page + vdso_code_offset, bruit_vdso_clock_gettime, offset_in_code(bruit_vdso_end));
}

}  // namespace

bool is_wall_clock(clockid_t id) {
  return id == CLOCK_REALTIME || id == CLOCK_REALTIME_COARSE || id == CLOCK_REALTIME_ALARM ||
         id == CLOCK_TAI;
}

ClockPages::ClockPages() : memory_(::memfd_create("bruit-clock", MFD_CLOEXEC)) {
  if (!memory_.is_open() || ::ftruncate(memory_.get(), size) != 0) {
    throw_error("cannot create the shared clock");
  }
  void* const pages = ::mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_SHARED, memory_.get(), 0);
  if (pages == MAP_FAILED) throw_error("cannot map the shared clock");
  pages_ = static_cast<char*>(pages);
  write_vdso(pages_);
  data_ = new (pages_ + page_size) Data{};
}

ClockPages::~ClockPages() { ::munmap(pages_, size); }

Word ClockPages::finish_write() {
  return vdso_code_offset + offset_in_code(bruit_vdso_finish_write);
}

Word ClockPages::injected_call() {
  return vdso_code_offset + offset_in_code(bruit_vdso_injected_call);
}

Nanos ClockPages::read(clockid_t id) {
  data_->monotonic += clock_read_cost;
  if (--data_->fast_reads_left < 0) {
    data_->fast_reads_left = reads_per_slow_read - 1;
    data_->monotonic += slow_read_delay;
  }
  return data_->monotonic + (is_wall_clock(id) ? data_->wall_offset : Nanos::zero());
}

Nanos ClockPages::after(Nanos timeout) const {
  return timeout >= never - data_->monotonic ? never : data_->monotonic + timeout;
}

Nanos ClockPages::at(Nanos time, bool is_wall_time) const {
  return time == never || !is_wall_time ? time : time - data_->wall_offset;
}

}  // namespace bruit::platform::sandbox
