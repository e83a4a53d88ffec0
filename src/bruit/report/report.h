// Report: a run as one page that needs nothing but a browser.
//
// report.html has its data, style and scripts in itself, so it opens from disk, can be mailed, and
// shows the same in ten years. It never loads anything.
#pragma once

#include <filesystem>
#include <string>

#include "bruit/report/diagnosis.h"
#include "bruit/report/run_record.h"

namespace bruit::workbench::report {

// The page. Linear in the record, apart from the searches for the orders of failed registers.
std::string make_report(const RunRecord& record, const Judgement& diagnosis = {});

// Where the page of a run belongs: report.html in its directory, or x.html next to a trace or a
// history such as x.jsonl.gz or x.edn.
std::filesystem::path report_path(const std::filesystem::path& run);

// Reads the run in a folder and writes its report.html; of a trace alone, x.jsonl.gz, x.html beside
// it. Returns where that is. Throws what read_run() throws, and StoreError if the file cannot be
// written.
std::filesystem::path write_report(const std::filesystem::path& run);

// "file:///..." of an existing or future file, to be clicked on in a terminal.
std::string file_url(const std::filesystem::path& path);

}  // namespace bruit::workbench::report
