#include "bruit/report/diagnosis_data.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "bruit/basics/excerpt.h"
#include "bruit/checkers/history/edn_json.h"
#include "bruit/checkers/history/history_io.h"
#include "bruit/report/register_picture.h"

namespace bruit::workbench::report {
namespace {

class DiagnosisWriter {
 public:
  DiagnosisWriter(const Judgement& diagnosis, const RunRecord& record)
      : diagnosis_(diagnosis),
        record_(record),
        history_(diagnosis.history ? *diagnosis.history : record.history) {}

  void write(JsonObject& page) const {
    {
      JsonObject check(page.member("check"));
      check.member("results") += to_script_json(diagnosis_.results);
      check.text("words", diagnosis_.words);
      check.texts("notes", diagnosis_.notes, std::identity());
      check.text("disagreement", describe_disagreement(record_.results, diagnosis_.results));
    }
    write_registers(page);
    write_banks(page);
  }

 private:
  static constexpr std::size_t keys_max = 20;
  static constexpr std::size_t states_max = 50;
  static constexpr std::size_t stretches_max = 600;  // of a bank's reads; each keeps up to four
  static constexpr std::size_t wrong_reads_max = 5;  // whose balances are listed

  static std::string text_of(const Edn& value) { return excerpt(to_string(value)); }
  static std::string state_text(const KeyResult& key, std::uint32_t state) {
    const Edn& value = key.values[state];
    return key.is_of_model() ? excerpt_of_end(to_string(value)) : text_of(value);
  }
  static void count(JsonObject& object, std::string_view name, std::size_t value) {
    object.number(name, static_cast<std::int64_t>(value));
  }

  std::string process_name(Process process) const {
    const std::int64_t named = process.id - ReadSummary::first_named_process;
    const auto& names = diagnosis_.process_names;
    if (named >= 0 && named < std::ssize(names))
      return excerpt(names[static_cast<std::size_t>(named)]);
    const auto node = node_of_process(record_, process.id);
    return fmt::format("process {}{}", process.id, node ? " (" + record_.nodes[*node] + ")" : "");
  }

  void write_entry(JsonObject& entry, std::size_t position) const {
    const Op& op = history_.ops[position];
    count(entry, "position", position);
    count(entry, "index", op.index);
    entry.member("time") +=
        fmt::format("{}", std::chrono::duration<double, std::micro>(op.time).count());
  }

  void write_operation(JsonObject& object, const RegisterPicture::Operation& operation) const {
    const Process process = history_.ops[operation.invoked].process;
    object.number("process", process.id);
    object.text("client", process_name(process));
    object.text("label", operation.label);
    object.flag("is_checked", operation.is_checked);
    object.flag("writes_expected", operation.writes_expected);
    {
      JsonObject entry(object.member("invoked"));
      write_entry(entry, operation.invoked);
    }
    if (!operation.completed) {
      object.text("outcome", "info");
      return;
    }
    const Op& completion = history_.ops[*operation.completed];
    object.text("outcome", to_string(completion.type));
    if (!completion.error.is_nil()) object.text("error", text_of(completion.error));
    JsonObject entry(object.member("completed"));
    write_entry(entry, *operation.completed);
  }

  static void write_order(JsonObject& object, const RegisterPicture::Order& order,
                          const KeyResult& key) {
    object.text("found", state_text(key, order.found));
    object.text("initial", state_text(key, order.initial));
    count(object, "steps_before", order.steps_before);
    object.objects("steps", order.steps, [&](JsonObject& entry, const RegisterPicture::Step& step) {
      count(entry, "operation", step.operation);
      count(entry, "after", step.after);
      entry.text("state", state_text(key, step.state));
    });
  }

  void write_register(JsonObject& object, const KeyResult& key) const {
    const RegisterPicture picture = picture_of(key, history_);
    const Counterexample& found = key.result.counterexample.value();
    const RegisterOperation& culprit = key.operations[found.operation];
    if (!key.key.is_nil()) object.text("key", text_of(key.key));
    object.text("expected", state_text(key, culprit.expected));
    object.flag("is_of_model", key.is_of_model());
    object.flag("expects_initial", culprit.expected == 0);
    object.flag("is_expected_written_later", picture.is_expected_written_later);
    count(object, "possible_count", found.possible.size());
    object.texts("possible",
                 std::span(found.possible).first(std::min(states_max, found.possible.size())),
                 [&](std::uint32_t state) { return state_text(key, state); });
    count(object, "from", picture.from);
    count(object, "to", picture.to);
    count(object, "culprit", picture.culprit);
    count(object, "indeterminate_omitted", picture.indeterminate_omitted);
    object.objects("operations", picture.operations, [&](JsonObject& entry, const auto& operation) {
      write_operation(entry, operation);
    });
    object.objects("orders", picture.orders,
                   [&](JsonObject& entry, const auto& order) { write_order(entry, order, key); });
  }

  void write_registers(JsonObject& page) const {
    std::vector<const KeyResult*> failed;
    for (const KeyResult& key : diagnosis_.pictures.linearizations.keys) {
      if (key.result.counterexample) failed.push_back(&key);
    }
    count(page, "failed_register_count", failed.size());
    failed.resize(std::min(failed.size(), keys_max));
    page.objects("registers", failed,
                 [&](JsonObject& object, const KeyResult* key) { write_register(object, *key); });
  }

  // Of each stretch of reads: the first, the lowest, the highest and the first wrong one.
  static std::set<const ReadTotals::Read*> reads_to_plot(std::span<const ReadTotals::Read> reads) {
    std::set<const ReadTotals::Read*> kept;
    const std::size_t length =
        reads.size() <= 4 * stretches_max ? 1 : reads.size() / stretches_max + 1;
    for (std::size_t begin = 0; begin < reads.size(); begin += length) {
      const auto stretch = reads.subspan(begin, std::min(length, reads.size() - begin));
      const auto [lowest, highest] =
          std::ranges::minmax_element(stretch, {}, &ReadTotals::Read::total);
      kept.insert({&stretch.front(), &*lowest, &*highest});
      const auto wrong = std::ranges::find_if(stretch, &ReadTotals::Read::is_wrong);
      if (wrong != stretch.end()) kept.insert(&*wrong);
    }
    return kept;
  }

  void write_bank(JsonObject& object, const ReadTotals& bank) const {
    if (!bank.key.is_nil()) object.text("key", text_of(bank.key));
    // Totals are texts, because JavaScript rounds integers beyond 2^53.
    object.text("expected", std::to_string(bank.expected));
    object.flag("is_counter", bank.is_counter);
    count(object, "read_count", bank.reads.size());
    object.number("wrong_count", std::ranges::count_if(bank.reads, &ReadTotals::Read::is_wrong));
    std::size_t wrong = 0;
    object.objects("reads", reads_to_plot(bank.reads),
                   [&](JsonObject& entry, const ReadTotals::Read* read) {
                     write_entry(entry, read->completed);
                     entry.text("total", std::to_string(read->total));
                     entry.flag("is_wrong", read->is_wrong);
                     if (bank.is_counter) {
                       entry.text("lower", std::to_string(read->lower));
                       entry.text("upper", std::to_string(read->upper));
                     }
                     const Op& op = history_.ops[read->completed];
                     entry.text("client", process_name(op.process));
                     if (read->is_wrong && ++wrong <= wrong_reads_max)
                       entry.text("value", text_of(value_edn(op, history_.elements)));
                   });
  }

  void write_banks(JsonObject& page) const {
    std::vector<const ReadTotals*> banks;
    for (const ReadTotals& bank : diagnosis_.pictures.totals) {
      if (!bank.reads.empty()) banks.push_back(&bank);
    }
    std::ranges::stable_partition(banks, [](const ReadTotals* bank) {
      return std::ranges::any_of(bank->reads, &ReadTotals::Read::is_wrong);
    });
    count(page, "bank_count", banks.size());
    banks.resize(std::min(banks.size(), keys_max));
    page.objects("banks", banks,
                 [&](JsonObject& object, const ReadTotals* bank) { write_bank(object, *bank); });
  }

  const Judgement& diagnosis_;
  const RunRecord& record_;
  const History& history_;
};

}  // namespace

void write_diagnosis(JsonObject& page, const Judgement& diagnosis, const RunRecord& record) {
  DiagnosisWriter(diagnosis, record).write(page);
}

}  // namespace bruit::workbench::report
