// Knows the common integer instructions. All others end a probe: those with vector registers, whose
// state is not compared, string instructions, syscall, rdtsc, and pushf, which would show the step.
#include "bruit/sandbox/linux/processor/steps.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstring>
#include <string_view>

namespace bruit::sandbox {
namespace {

// A character for each opcode:
//   .  unknown
//   -  uses no memory
//   <  pushes, > pops, and L is `leave`
//   b  has an operand of one byte, which the ModRM byte names. With w it has two, with v up to
//   eight. B  like b, and an immediate byte follows. V is the same for v. Z  like v, and an
//   immediate of two or four bytes follows r  is known only with a register as its operand g
//   depends on the ModRM byte
constexpr std::string_view one_byte_forms =
    "bvbv--..bvbv--..bvbv--..bvbv--..bvbv--..bvbv--..bvbv--..bvbv--.."
    "................<<<<<<<<>>>>>>>>...v....<Z<V....----------------"
    "BZ.Vbvbvbvbv.-..----------..............--......----------------"
    "BV>>..gg.L......bvbv....................<-.-..........gg......bg";
constexpr std::string_view two_byte_forms =
    ".............-..........-.....--................................"
    "vvvvvvvvvvvvvvvv................................................"
    "----------------bbbbbbbbbbbbbbbb...r.......r..gvbv.r..bwv.Vrvvbw"
    "bv.....g--------................................................";
static_assert(one_byte_forms.size() == 256 && two_byte_forms.size() == 256);

constexpr std::size_t instruction_size_max = 15;

struct EncodedInstruction {
  std::array<std::uint8_t, 2 * instruction_size_max> code{};
  std::size_t at = 0;  // the next byte to decode
  Word segment = 0;
  bool is_16_bit = false;
  std::uint8_t rex = 0;
};

Word numbered_register(const Registers& registers, int low_bits, bool is_extended) {
  using R = Registers;
  constexpr std::array all{&R::rax, &R::rcx, &R::rdx, &R::rbx, &R::rsp, &R::rbp, &R::rsi, &R::rdi,
                           &R::r8,  &R::r9,  &R::r10, &R::r11, &R::r12, &R::r13, &R::r14, &R::r15};
  return registers.*all[(low_bits & 7) + (is_extended ? 8 : 0)];
}

void skip_prefixes(EncodedInstruction& next, const Registers& registers) {
  if (next.code[0] == 0x67 && next.code[1] == 0xe8) ++next.at;  // The linker pads a call so.
  constexpr std::string_view prefixes = "\x2e\x3e\x64\x65\x66\xf0\xf2\xf3";
  for (; next.at < instruction_size_max; ++next.at) {
    const std::uint8_t byte = next.code[next.at];
    if (!prefixes.contains(static_cast<char>(byte))) break;
    if (byte == 0x64) next.segment = registers.fs_base;
    if (byte == 0x65) next.segment = registers.gs_base;
    if (byte == 0x66) next.is_16_bit = true;
  }
  if ((next.code[next.at] & 0xf0) == 0x40) next.rex = next.code[next.at++];
}

// The form of an opcode with a g. Also: p pushes its operand, j jumps to it, o has 16 bytes.
char form_in_group(std::uint8_t opcode, bool has_escape, const EncodedInstruction& next) {
  const std::uint8_t modrm = next.code[next.at];
  const int member = modrm >> 3 & 7;
  if (has_escape && opcode == 0xae) return modrm >= 0xe8 && next.at == 2 ? '-' : '.';  // fences
  if (has_escape) return member == 1 ? 'o' : '.';
  switch (opcode) {
    case 0xc6:
      return "B......."[member];
    case 0xc7:
      return "Z......."[member];
    case 0xf6:
      return "BBbbbbbb"[member];
    case 0xf7:
      return "ZZvvvvvv"[member];
    default:
      return "vvp.j.p."[member];
  }
}

Word operand_size(char form, const EncodedInstruction& next) {
  if (form == 'b' || form == 'B') return 1;
  if (form == 'w') return 2;
  if (form == 'o') return Access::size_max;
  if (form == 'p' || form == 'j' || (next.rex & 8) != 0) return 8;
  return next.is_16_bit ? 2 : 4;
}

Word operand_address(EncodedInstruction& next, const Registers& registers, Word immediate_size) {
  const std::uint8_t modrm = next.code[next.at++];
  const int mode = modrm >> 6;
  const bool has_index_byte = (modrm & 7) == 4;
  const std::uint8_t base = has_index_byte ? next.code[next.at++] : modrm;
  const bool has_base = mode != 0 || (base & 7) != 5;
  Word address = next.segment;
  if (has_base) address += numbered_register(registers, base, (next.rex & 1) != 0);
  if (has_index_byte && ((base >> 3 & 7) != 4 || (next.rex & 2) != 0)) {
    address += numbered_register(registers, base >> 3, (next.rex & 2) != 0) << (base >> 6);
  }
  if (mode == 1) return address + static_cast<std::int8_t>(next.code[next.at]);
  if (mode == 0 && has_base) return address;
  std::int32_t offset = 0;
  std::memcpy(&offset, &next.code[next.at], sizeof offset);
  if (has_base || has_index_byte) return address + offset;
  return address + registers.rip + next.at + sizeof offset + immediate_size + offset;
}

}  // namespace

bool can_probe_spins() { return true; }

Registers state_of(Registers registers) {
  constexpr Word resume_flag = 0x10000;
  registers.eflags &= ~resume_flag;
  registers.orig_rax = no_call;
  return registers;
}

bool find_accesses(const Tracee& tracee, const Registers& registers,
                   std::vector<Access>& accesses) {
  EncodedInstruction next;
  const Word in_page = page_size_max - registers.rip % page_size_max;
  if (!tracee.read(registers.rip, next.code.data(), instruction_size_max) &&
      (in_page > instruction_size_max || !tracee.read(registers.rip, next.code.data(), in_page))) {
    return false;
  }
  skip_prefixes(next, registers);
  const bool has_escape = next.code[next.at] == 0x0f;
  if (has_escape) ++next.at;
  const std::uint8_t opcode = next.code[next.at++];
  char form = (has_escape ? two_byte_forms : one_byte_forms)[opcode];
  if (form == 'g') form = form_in_group(opcode, has_escape, next);
  const auto is_any_of = [&](std::string_view forms) { return forms.contains(form); };
  if (is_any_of("<p")) accesses.push_back({registers.rsp - sizeof(Word), sizeof(Word)});
  if (is_any_of(">L")) accesses.push_back({form == 'L' ? registers.rbp : registers.rsp, 8});
  if (is_any_of(".-<>L")) return form != '.';
  if (next.code[next.at] >= 0xc0) return true;  // The operand is a register.
  if (form == 'r') return false;
  const Word size = operand_size(form, next);
  Word immediate_size = is_any_of("BV") ? 1 : 0;
  if (form == 'Z') immediate_size = std::min<Word>(size, 4);
  accesses.push_back({operand_address(next, registers, immediate_size), size});
  return true;
}

}  // namespace bruit::sandbox
