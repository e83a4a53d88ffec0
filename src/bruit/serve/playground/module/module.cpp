// The live page's simulations as a WebAssembly module, for a page that has no server behind it.
//
// A script writes a request (serve/live_request.h) to where bruit_request() says, calls one of the
// two functions and reads the answer at bruit_answer(). What the request got wrong is thrown as a
// JavaScript error by `bruit_refuse`, which the script brings along: toolchains for WebAssembly
// have no C++ exceptions, so the module is of no use after it and the script makes a new one.
#include <cstddef>
#include <cstdlib>
#include <stdexcept>
#include <string>
#include <string_view>
#include <typeinfo>

#include "bruit/serve/frontier.h"
#include "bruit/serve/live_request.h"
#include "bruit/serve/live_run.h"
#include "bruit/workbench/faults/scenario_text.h"

namespace {

std::string request;
std::string answer;

}  // namespace

extern "C" {

[[clang::import_module("bruit"), clang::import_name("refuse")]] [[noreturn]] void bruit_refuse(
    const char* text, std::size_t size);

[[clang::export_name("bruit_request")]] char* bruit_request(std::size_t size) {
  request.resize(size);
  return request.data();
}
[[clang::export_name("bruit_answer")]] const char* bruit_answer() { return answer.data(); }
[[clang::export_name("bruit_answer_size")]] std::size_t bruit_answer_size() {
  return answer.size();
}

[[clang::export_name("bruit_simulate")]] void bruit_simulate() {
  answer = bruit::serve::run_live(bruit::serve::parse_live_request(request));
}
[[clang::export_name("bruit_frontier")]] void bruit_frontier() {
  answer = bruit::serve::run_frontier(bruit::serve::parse_live_request(request));
}

// What `throw` calls (Itanium C++ ABI, "Exception Handling"). Nothing is ever caught.
void* __cxa_allocate_exception(std::size_t size) noexcept { return std::malloc(size); }
void __cxa_free_exception(void* exception) noexcept { std::free(exception); }

[[noreturn]] void __cxa_throw(void* exception, std::type_info* type, void (*)(void*)) {
  std::string_view text = type->name();
  for (const std::type_info* known :
       {&typeid(bruit::serve::LiveRequestError), &typeid(bruit::workbench::ScenarioError),
        &typeid(std::invalid_argument), &typeid(std::runtime_error), &typeid(std::length_error)}) {
    if (*type == *known) text = static_cast<const std::exception*>(exception)->what();
  }
  bruit_refuse(text.data(), text.size());
}

}  // extern "C"
