#include "bruit/workbench/options/date.h"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>

#include "bruit/basics/excerpt.h"

namespace bruit::workbench {
namespace {

class DateParser {
 public:
  explicit DateParser(std::string_view text) : text_(text), rest_(text) {}

  Date parse() && {
    Date date = calendar_day();
    if (take_one_of("Tt ")) {
      date += time_of_day();
      date -= zone();
    }
    if (!rest_.empty()) refuse_form();
    if (date < date_min || date > date_max) {
      refuse(
          fmt::format("is not a date from {} to {}", format_date(date_min), format_date(date_max)));
    }
    return date;
  }

 private:
  [[noreturn]] void refuse(std::string_view why) const {
    throw std::invalid_argument(fmt::format("\"{}\" {}", excerpt(text_), why));
  }
  [[noreturn]] void refuse_form() const {
    refuse(
        "is not a date. Write 2027-03-01, 2027-03-01T12:00, 2027-03-01T12:00:00+01:00 or now. A "
        "date without a zone is in UTC");
  }

  bool take_one_of(std::string_view characters) {
    if (rest_.empty() || !characters.contains(rest_.front())) return false;
    rest_.remove_prefix(1);
    return true;
  }

  int digits(std::size_t count) {
    if (std::min(rest_.find_first_not_of("0123456789"), rest_.size()) != count) refuse_form();
    int number = 0;
    for (const char digit : rest_.substr(0, count)) number = number * 10 + (digit - '0');
    rest_.remove_prefix(count);
    return number;
  }
  int two_digits_after(std::string_view separator) {
    if (!take_one_of(separator)) refuse_form();
    return digits(2);
  }

  std::chrono::sys_days calendar_day() {
    const int year = digits(4);
    const int month = two_digits_after("-");
    const std::chrono::year_month_day day = std::chrono::year(year) / month / two_digits_after("-");
    if (!day.ok()) refuse("names a day that does not exist. The order is year, month, day");
    return day;
  }

  std::chrono::seconds hours_and_minutes() {
    const int hour = digits(2);
    const int minute = two_digits_after(":");
    if (hour > 23 || minute > 59) refuse("has a time that is not from 00:00 to 23:59");
    return std::chrono::hours(hour) + std::chrono::minutes(minute);
  }

  std::chrono::seconds time_of_day() {
    const std::chrono::seconds time = hours_and_minutes();
    const int second = take_one_of(":") ? digits(2) : 0;
    if (second > 59) refuse("has seconds that are not from 00 to 59");
    return time + std::chrono::seconds(second);
  }

  // How far the zone is ahead of UTC.
  std::chrono::seconds zone() {
    if (take_one_of("+")) return hours_and_minutes();
    if (take_one_of("-")) return -hours_and_minutes();
    take_one_of("Zz");
    return {};
  }

  std::string_view text_;
  std::string_view rest_;
};

}  // namespace

Date next_whole_hour(std::chrono::system_clock::time_point now) {
  return std::chrono::floor<std::chrono::hours>(now) + std::chrono::hours(1);
}

Date parse_date(std::string_view text, std::chrono::system_clock::time_point now) {
  if (text != "now") return DateParser(text).parse();
  return DateParser(format_date(next_whole_hour(now))).parse();  // The real clock may be unset.
}

std::string format_date(Date date) {
  const auto midnight = std::chrono::floor<std::chrono::days>(date);
  const std::chrono::year_month_day day(midnight);
  const std::chrono::hh_mm_ss time(date - midnight);
  return fmt::format("{:04}-{:02}-{:02}T{:02}:{:02}:{:02}Z", static_cast<int>(day.year()),
                     static_cast<unsigned>(day.month()), static_cast<unsigned>(day.day()),
                     time.hours().count(), time.minutes().count(), time.seconds().count());
}

}  // namespace bruit::workbench
