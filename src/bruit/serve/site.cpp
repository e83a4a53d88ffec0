#include "bruit/serve/site.h"

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <optional>
#include <ranges>

#include "bruit/checkers/history/edn_json.h"
#include "bruit/checkers/history/history_io.h"
#include "bruit/checkers/history/run_settings.h"
#include "bruit/checkers/stored_run.h"
#include "bruit/report/report.h"
#include "bruit/report/run_record.h"
#include "bruit/serve/frontier.h"
#include "bruit/serve/live_request.h"
#include "bruit/serve/live_run.h"
#include "bruit/serve/run_results.h"
#include "bruit_serve/embedded.h"

namespace bruit::serve {
namespace {

namespace json = boost::json;

// What pages can show of a result. Results may be of any program, and of any age.
enum class Content { number, text, texts, verdict };

bool is(const json::value& value, Content content) {
  switch (content) {
    case Content::number:
      return value.is_number();
    case Content::text:
      return value.is_string();
    case Content::texts:
      return value.is_array() &&
             std::all_of(value.get_array().begin(), value.get_array().end(),
                         [](const json::value& item) { return item.is_string(); });
    case Content::verdict:
      return value.is_bool() || value.is_string();
  }
  return false;
}

// The value at "/net/servers/msgs-per-op" and the like; null if there is no such content.
json::value at(const json::value& results, std::string_view pointer, Content content) {
  boost::system::error_code error;
  const auto* found = results.find_pointer(pointer, error);
  return found == nullptr || !is(*found, content) ? json::value() : *found;
}

struct Line {
  std::string_view name;
  std::string_view pointer;
  Content content;
};
constexpr Line headlines[] = {{"valid", "/valid", Content::verdict},
                              {"operations", "/stats/count", Content::number},
                              {"msgs_per_op", "/net/servers/msgs-per-op", Content::number},
                              {"median_ms", "/workload/stable-latencies/0.5", Content::number},
                              {"worst_ms", "/workload/stable-latencies/1", Content::number},
                              {"lost", "/workload/lost-count", Content::number},
                              {"strategy", "/strategy", Content::text},
                              {"program", "/program", Content::text},
                              {"project", "/application/project", Content::text},
                              {"name", "/name", Content::text},
                              {"challenge", "/challenge", Content::text},
                              {"nodes", "/test/node-count", Content::number},
                              {"rate", "/test/rate", Content::number},
                              {"seed", "/seed", Content::number},
                              {"verdict", "/verdict/line", Content::text},
                              {"why", "/verdict/why", Content::texts},
                              {"missed", "/verdict/missed", Content::texts},
                              {"warnings", "/verdict/warnings", Content::texts},
                              {"early_end", "/early-end/reason", Content::text}};

json::object headline(const RunStore& store, const RunName& run,
                      const std::optional<json::value>& results) {
  json::object line{{"workload", run.workload}, {"time", run.time}};
  if (!results) return line;
  if (const auto test = store.test_directory(run); test.size() > 1) {
    line["hunted"] = test[test.size() - 2];
    for (const auto& [key, file] :
         {std::pair("replay", workbench::report::replay_file_name),
          std::pair("replay_finding", workbench::report::replay_finding_file_name)}) {
      if (const auto command = read_replay_command(store, run, file)) line[key] = *command;
    }
  }
  for (const auto& [name, pointer, content] : headlines) {
    line[name] = at(*results, pointer, content);
  }
  // What was still under way then is not lost.
  if (results->get_object().contains("early-end")) line["lost"] = nullptr;
  // An application has steps and packets, where nodes have operations and messages.
  if (results->get_object().contains("application")) {
    for (const char* name : {"rate", "operations", "msgs_per_op"}) line[name] = nullptr;
  }
  return line;
}

std::string content_type(const std::string& name) {
  if (name.ends_with(".html")) return "text/html; charset=utf-8";
  if (name.ends_with(".json")) return "application/json";
  if (name.ends_with(".svg")) return "image/svg+xml";
  if (name.ends_with(".gz")) return "application/gzip";
  return "text/plain; charset=utf-8";
}

// Scripts of a report may run, but as a page of nobody's.
constexpr const char* report_policy = "sandbox allow-scripts; default-src 'unsafe-inline' data:";
// Under a URL with the token, a script could pass that token on by navigating to another site.
constexpr const char* scriptless_policy = "sandbox; default-src 'unsafe-inline' data:";

Response page(std::string_view html) {
  Response response;
  response.body = std::string(html);
  return response;
}

Response resource(std::string_view type, std::string_view text) {
  Response response = page(text);
  response.content_type = std::string(type) + "; charset=utf-8";
  return response;
}

// For a script, which gets every digit.
Response script_response(const json::object& answer) {
  return json_response(workbench::to_script_json(workbench::to_edn(answer)));
}

Response not_found(std::string_view what) {
  return text_response(404, "There is no " + std::string(what) + " here.\n");
}

struct WebFile {
  std::string_view name;
  std::string_view (*text)();
};
constexpr WebFile web_files[] = {
    {"style.css", embedded::style_css},
    {"live.css", embedded::live_css},
    {"common.js", embedded::common_js},
    {"copy.js", embedded::copy_js},
    {"runs.js", embedded::runs_js},
    {"run.js", embedded::run_js},
    {"compare.js", embedded::compare_js},
    {"live.js", embedded::live_js},
    {"film.js", embedded::film_js},
    {"cluster_view.js", embedded::cluster_view_js},
    {"cluster_panel.js", embedded::cluster_panel_js},
    {"traffic_view.js", embedded::traffic_view_js},
    {"frontier_view.js", embedded::frontier_view_js},
    {"schedule.js", embedded::schedule_js},
    {"settings.js", embedded::settings_js},
    {"simulator.js", embedded::simulator_js},
};

// "localhost:8080" and "[::1]:8080" without their port. What is no port stays:
// "localhost:1@evil.com" is nobody's name.
std::string_view without_port(std::string_view host) {
  const std::size_t colon = host.rfind(':');
  if (colon == std::string_view::npos || host.ends_with(']')) return host;
  const std::string_view port = host.substr(colon + 1);
  const bool is_port = port.size() <= 5 && std::all_of(port.begin(), port.end(),
                                                       [](char c) { return c >= '0' && c <= '9'; });
  return is_port ? host.substr(0, colon) : host;
}

// These read no stored run. Every other path needs the token, so a new route is closed by default.
bool is_public(const Target& target) {
  using Path = std::vector<std::string>;
  const Path& path = target.path;
  return path == Path{"live"} || path == Path{"api", "simulate"} ||
         path == Path{"api", "frontier"} || (path.size() == 2 && path[0] == "web");
}

Response refusal_without_token(const Target& target) {
  constexpr std::string_view text =
      "The request lacks the token of this server, which changes at each start. Open the URL that "
      "`bruit serve` has printed, or add its ?token=... to this one.";
  const bool is_of_script = !target.path.empty() && target.path[0] == "api";
  return is_of_script ? error_response(403, text) : text_response(403, std::string(text) + '\n');
}

}  // namespace

bool Site::takes_long(const Request& request) {
  const std::vector<std::string> path = parse_target(request.target).value_or(Target{}).path;
  return request.method == Method::post ||
         (path.size() > 2 && (path[0] == "report" || (path[0] == "api" && path[1] == "check")));
}

Response Site::respond(const Request& request) const {
  const auto host = without_port(request.host);
  const bool known =
      options_.hosts.empty() ||
      std::find(options_.hosts.begin(), options_.hosts.end(), host) != options_.hosts.end();
  if (!known) {
    std::string names;
    for (const std::string& name : options_.hosts) names += " " + name;
    return text_response(
        403, "This host name is not allowed. Add it with --host, or use one of:" + names + "\n");
  }
  const std::optional<Target> target = parse_target(request.target);
  if (!target) {
    return text_response(404, "The URL is not valid. Percent-encode its special characters.\n");
  }
  const bool shows_token = has_token(*target, options_.token);
  if (!shows_token && !is_public(*target) && !keys_.has_key(*target)) {
    return refusal_without_token(*target);
  }
  Response response = route(*target, request);
  if (shows_token && response.policy == report_policy) response.policy = scriptless_policy;
  return response;
}

Response Site::route(const Target& target, const Request& request) const {
  switch (request.method) {
    case Method::get:
      return get(target);
    case Method::post:
      return post(target, request);
    case Method::other:
      break;
  }
  return text_response(405, "Only GET, HEAD and POST are supported.\n");
}

Response Site::get(const Target& target) const {
  const auto& path = target.path;
  const auto run = [&](std::size_t first) { return RunName{path[first], path[first + 1]}; };
  if (path.empty()) return page(embedded::runs_html());
  if (path.size() == 1 && path[0] == "live") return page(embedded::live_html());
  if (path.size() == 1 && path[0] == "compare") return page(embedded::compare_html());
  if (path.size() == 3 && path[0] == "run") return show_run(run(1));
  if (path.size() >= 4 && path[0] == "store") {
    return send_file(run(1), {path.begin() + 3, path.end()});
  }
  if (path.size() == 2 && path[0] == "api" && path[1] == "runs") return list_runs();
  if (path.size() == 4 && path[0] == "api" && path[1] == "run") return describe_run(run(2));
  if (path.size() == 4 && path[0] == "api" && path[1] == "check")
    return check_run(run(2), CheckAs::reasons);
  if (path.size() == 3 && path[0] == "report") return check_run(run(1), CheckAs::report);
  if (path.size() == 2 && path[0] == "web") {
    for (const auto& [name, text] : web_files) {
      if (path[1] == name) {
        return resource(path[1].ends_with(".css") ? "text/css" : "text/javascript", text());
      }
    }
  }
  return not_found("page");
}

Response Site::post(const Target& target, const Request& request) const {
  const auto is = [&](const char* name) {
    return target.path == std::vector<std::string>{"api", name};
  };
  if (!is("simulate") && !is("frontier")) return not_found("such POST route");
  // A form of another site cannot send this type.
  if (!request.content_type.starts_with("application/json")) {
    return error_response(415, "expected the content type application/json");
  }
  try {
    const auto options = parse_live_request(request.body);
    return json_response(is("frontier") ? run_frontier(options) : run_live(options));
  } catch (const LiveRequestError& error) {
    return error_response(400, error.what());
  }
}

// The page itself says so if there is no such run.
Response Site::show_run(const RunName& run) const {
  Response response = page(embedded::run_html());
  if (!store_.files(run)) response.status = 404;
  return response;
}

Response Site::list_runs() const {
  // Guess: more than anybody looks through.
  constexpr std::size_t listed_max = 1000;
  std::vector<RunName> runs = store_.runs();
  const std::size_t all = runs.size();
  if (all > listed_max) runs.resize(listed_max);
  json::array lines;
  for (const auto& run : runs) lines.push_back(headline(store_, run, read_results(store_, run)));
  return script_response(
      {{"store", options_.store.string()}, {"count", all}, {"runs", std::move(lines)}});
}

Response Site::describe_run(const RunName& run) const {
  const auto files = store_.files(run);
  if (!files) return error_response(404, "there is no such run");
  auto results = read_results(store_, run);
  json::object whole = headline(store_, run, results);
  whole["results"] = results ? std::move(*results) : json::value();
  json::array list;
  for (const auto& file : *files) {
    std::vector<std::string> path{"store", run.workload, run.time};
    for (const auto part : std::views::split(file.name, '/'))
      path.emplace_back(std::from_range, part);
    list.push_back(
        json::object{{"name", file.name}, {"size", file.size}, {"key", keys_.key_of(path)}});
  }
  whole["report_key"] = keys_.key_of({"report", run.workload, run.time});
  whole["files"] = std::move(list);
  return script_response(whole);
}

// Runs of Jepsen and Maelstrom have stored neither reasons nor a report.
Response Site::check_run(const RunName& run, CheckAs form) const {
  const auto directory = store_.directory(run);
  const auto history = directory ? workbench::find_history(*directory) : std::nullopt;
  if (!history) {
    return error_response(404, "the run has no history, or has a link that leads out of the store");
  }
  try {
    const workbench::Judgement judgement = workbench::judge_history_or_run(*directory, {});
    if (form == CheckAs::reasons) {
      return json_response(json::serialize(
          json::object{{"verdict", workbench::report::describe_validity(judgement.results)},
                       {"words", judgement.words},
                       {"notes", json::array(judgement.notes.begin(), judgement.notes.end())}}));
    }
    Response response = page(workbench::report::make_report(
        workbench::report::read_checked_run(*directory, *history, judgement), judgement));
    response.policy = report_policy;
    return response;
  } catch (const workbench::HistoryError& error) {
    return error_response(422, error.what());
  }
}

Response Site::send_file(const RunName& run, const std::vector<std::string>& name) const {
  const auto path = store_.file(run, name);
  if (!path) return not_found("such file");
  Response response;
  response.content_type = content_type(name.back());
  response.body = *path;
  response.policy = report_policy;
  return response;
}

}  // namespace bruit::serve
