// The pipelines that pass whatever their commands do.
#include "bruit/workbench/nodes/applications/hidden_status.h"

#include <gtest/gtest.h>

#include <utility>

namespace bruit::workbench {
namespace {

TEST(HiddenStatus, AFilterAtTheEndOfAPipelineHidesIt) {
  const std::pair<const char*, const char*> scripts[] = {
      {"verify 2>&1 | tee check.log", "tee"},
      {"verify|tail -n 5", "tail"},
      {"a && verify |\n  /usr/bin/head -1; b", "head"},
      {"verify | grep x | cat>out", "cat"},
      {"(cd tests && make |& tee log) # done", "tee"},
      {"{ a; b; } | LC_ALL=C sort", "sort"},
      {"if a; then verify | sed 's/^/> /'; fi", "sed"},
      {"verify | stdbuf -oL awk '{ print }'", "awk"},
      {"verify | tee log || exit 1", "tee"},
      {"verify | tee log; echo $? see log", "tee"},
      {"curl -f api | jq .", "jq"},
      {"dump | gzip > dump.gz", "gzip"},
      {"verify | tee log\ngrep ok catalog", "tee"},
      {"verify | tee /dev/stderr; a > /dev/stderr", "tee"},
      {"a | tee log\nb | tee -a log", "tee"},
      {"a | tee log\nb || true", "tee"},
      {"set -o pipefail; set +o pipefail; verify | tee log", "tee"},
      {"python3 - <<'END' | tee log\nprint(\"it's\")\nEND", "tee"},
      {"f() { verify | wc -l; }; f", "wc"}};
  for (const auto& [script, filter] : scripts) {
    EXPECT_EQ(find_filter_that_hides_status(script), filter) << script;
  }
}

TEST(HiddenStatus, OtherPipelinesAreAccepted) {
  for (const char* const script : {"",
                                   "|",
                                   "tee log",
                                   "a || cat log",
                                   "curl -s api | grep -q x",
                                   "a | tee log | grep ok",
                                   "bash -o pipefail -c 'verify | tee log'",
                                   "test \"$(a | wc -l)\" = 3",
                                   "x=`a | head -1`",
                                   "a # b | tee log",
                                   "a | tail || true",
                                   "{ a | tail; } || true",
                                   "a | head && b || :",
                                   "tail -f log | cat & a",
                                   "set -euo pipefail\nverify | tee log",
                                   "verify | tee out.txt; grep -q ok out.txt",
                                   "a | sort > \"$BRUIT_DIR/got\" && cmp $BRUIT_DIR/got want",
                                   "a | tee ./log && b <log",
                                   "a | sort -c",
                                   "a | jq -e .ok",
                                   "a | gzip -t",
                                   "a | awk '$1 { exit 1 }'",
                                   "a | sed '/lost/q1'",
                                   "sh <<END\na | tee log\nEND",
                                   "a | tee log; exit ${PIPESTATUS[0]}",
                                   "echo 'a | tee"}) {
    EXPECT_EQ(find_filter_that_hides_status(script), std::nullopt) << script;
  }
}

}  // namespace
}  // namespace bruit::workbench
