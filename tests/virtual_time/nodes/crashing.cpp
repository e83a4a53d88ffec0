// A program with three threads, for tests of --gdb and --core.
//
//   crashing service   crashes after two seconds, in a thread of its own
//   crashing server    only waits
//   crashing node      is an echo node of Maelstrom, which crashes at its third request
#include <pthread.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <cstring>

namespace {

thread_local int worker_number = 0;
int* volatile nowhere = nullptr;

void settle_order(int order_id) {
  const int doubled = 2 * order_id;
  *nowhere = doubled;  // the faulting line
}

void* wait_for_work(void* /*unused*/) {
  while (true) ::pause();
}

void* crash_later(void* /*unused*/) {
  worker_number = 7;
  ::sleep(2);
  settle_order(21);
  return nullptr;
}

const char* after(const char* line, const char* key) {
  return std::strstr(line, key) + std::strlen(key);
}

void serve_as_node() {
  char line[1000];
  for (int request = 0; std::fgets(line, sizeof line, stdin) != nullptr; ++request) {
    if (request == 3) settle_order(request);
    const char* const echo = request == 0 ? "\"" : after(line, R"("echo":")");
    std::printf(R"({"src":"n0","dest":"c%d","body":{"type":"%s_ok","in_reply_to":%d)",
                std::atoi(after(line, R"("src":"c)")), request == 0 ? "init" : "echo",
                std::atoi(after(line, R"("msg_id":)")));
    if (request > 0) std::printf(R"(,"echo":"%.*s")", int(std::strcspn(echo, "\"")), echo);
    std::puts("}}");
    std::fflush(stdout);
  }
}

}  // namespace

int main(int /*count*/, char** words) {
  const bool is_service = std::strcmp(words[1], "service") == 0;
  pthread_t thread{};
  ::pthread_create(&thread, nullptr, wait_for_work, nullptr);
  ::pthread_create(&thread, nullptr, is_service ? crash_later : wait_for_work, nullptr);
  if (std::strcmp(words[1], "node") == 0) serve_as_node();
  wait_for_work(nullptr);
}
