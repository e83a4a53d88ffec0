#include "bruit/report/network_data.h"

#include <chrono>
#include <cstddef>
#include <cstdint>

#include "bruit/report/cut_links.h"
#include "bruit/report/messages/suspect_deliveries.h"

namespace bruit::workbench::report {
namespace {

constexpr std::size_t cut_periods_max = 2'000;
constexpr std::size_t suspects_offered = 8;

std::int64_t whole_microseconds(Duration time) {
  return std::chrono::floor<std::chrono::microseconds>(time).count();
}

void write_irregular_deliveries(JsonObject& page, const RunRecord& record) {
  const auto& all = record.irregular_deliveries;
  JsonObject columns(page.member("irregular"));
  columns.column("message", all, [](const auto& each) { return each.message; });
  columns.column("at", all, [](const auto& each) { return whole_microseconds(each.at); });
  columns.column("last_sent", all, [](const auto& each) { return each.last_sent; });
  columns.column("overtaken_by", all, [](const auto& each) {
    return each.is_overtaken() ? std::int64_t{each.overtaken_by} : -1;
  });
  columns.column("copy", all, [](const auto& each) { return each.is_copy; });
  columns.column("late", all, [](const auto& each) { return each.is_late; });
  columns.column("met_pause", all, [](const auto& each) { return each.met_pause; });
  columns.column("suspects", suspect_deliveries(record, suspects_offered),
                 [](std::size_t position) { return position; });
}

void write_cut_period(JsonObject& entry, const CutPeriod& period) {
  entry.number("from", whole_microseconds(period.from));
  if (period.to) entry.number("to", whole_microseconds(*period.to));
  entry.objects("groups", period.groups, [](JsonObject& item, const CutPeriod::Group& group) {
    item.column("senders", group.senders, [](std::uint32_t node) { return node; });
    item.column("receivers", group.receivers, [](std::uint32_t node) { return node; });
  });
}

}  // namespace

void write_network_data(JsonObject& page, const RunRecord& record) {
  write_irregular_deliveries(page, record);
  page.objects("cuts", cut_periods(record, cut_periods_max), write_cut_period);
  page.objects("stalls", stall_periods(record, cut_periods_max), write_cut_period);
}

}  // namespace bruit::workbench::report
