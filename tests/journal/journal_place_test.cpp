// Journals that do not lie where they should, or only half.
#include "bruit/journal/journal_place.h"

#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/file.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <filesystem>
#include <fstream>

#include "bruit/journal/journal_file.h"
#include "journal/test_records.h"

namespace bruit::journal::journal_place_test {
namespace {

using testing::AllOf;
using testing::HasSubstr;

using JournalPlaceTest = JournalFileTest;

TEST_F(JournalPlaceTest, ALogWithoutItsFileIsNoNewJournal) {
  write(3);
  std::ofstream(file.string() + "-wal") << "what a process that was killed has left";
  std::filesystem::resize_file(file, 0);
  EXPECT_THAT(error_of([&] { JournalFile(file, owner); }), HasSubstr("is empty or missing, but"));
  std::filesystem::remove(file);
  EXPECT_THAT(error_of([&] { JournalFile(file, owner); }), HasSubstr("is empty or missing, but"));
}

// What a process leaves that is killed after so many more records.
void write_and_be_killed(const std::filesystem::path& file, std::uint64_t count) {
  const pid_t child = ::fork();
  if (child == 0) {
    JournalFile journal(file, owner);
    const std::uint64_t before = journal.read().size();
    journal.append(records(before, before + count));
    ::_exit(0);  // nothing is closed
  }
  int status = 0;
  ::waitpid(child, &status, 0);
  ASSERT_EQ(status, 0);
}

TEST_F(JournalPlaceTest, ALogThatIsMissingAfterAKillIsNoCleanEnd) {
  const std::filesystem::path log = file.string() + "-wal";
  write_and_be_killed(file, 3);
  std::filesystem::remove(log);
  for (int attempt = 0; attempt < 2; ++attempt) {
    EXPECT_THAT(error_of([&] { JournalFile(file, owner); }),
                AllOf(HasSubstr("-wal, which has the latest values, is missing"),
                      HasSubstr("touch " + log.string())));
    EXPECT_THAT(error_of([&] { JournalFile{file}; }), HasSubstr("is missing"));
  }
  std::ofstream{log};  // "I know"
  write(2);
  EXPECT_EQ(count_of(JournalFile(file).read()), 2U);
}

TEST_F(JournalPlaceTest, WhoIsRefusedChangesNothing) {
  const std::filesystem::path log = file.string() + "-wal";
  const std::filesystem::path other = folder / "n2.journal";
  const std::filesystem::path other_log = other.string() + "-wal";
  write(300);  // in the file itself
  write_and_be_killed(file, 10);
  write_and_be_killed(other, 3);
  const auto all = [&] {
    return std::array{content_of(file), content_of(log), content_of(other), content_of(other_log)};
  };
  const auto before = all();

  const Owner stranger{.members = {"n0", "n1"}, .node = core::NodeId{1}};
  EXPECT_THAT(error_of([&] { JournalFile(file, stranger); }), HasSubstr("belongs to a cluster"));
  EXPECT_EQ(all(), before);

  // Somebody brings back the log of another journal.
  const std::filesystem::path aside = folder / "aside";
  std::filesystem::rename(log, aside);
  std::filesystem::copy(other_log, log);
  EXPECT_NE(error_of([&] { JournalFile(file, owner).read(); }), "no error");
  std::filesystem::rename(aside, log);
  EXPECT_EQ(all(), before);
  EXPECT_EQ(count_of(JournalFile(file, owner).read()), 310U);
}

TEST_F(JournalPlaceTest, ALinkLeadsToTheFileAndItsLog) {
  const std::filesystem::path disk = folder / "disk";
  make_folder(disk);
  std::filesystem::create_symlink("disk/n1", file);
  write_and_be_killed(file, 3);
  EXPECT_EQ(count_of(JournalFile(file).read()), 3U);
  write_and_be_killed(disk / "n2", 3);
  std::filesystem::remove(disk / "n2");
  std::filesystem::create_symlink("disk/n2", folder / "n2.journal");
  EXPECT_THAT(error_of([&] { JournalFile(folder / "n2.journal", owner); }),
              HasSubstr("is empty or missing, but"));
}

TEST_F(JournalPlaceTest, TheProcessMayGoToAnotherFolder) {
  const std::filesystem::path here = std::filesystem::current_path();
  std::filesystem::current_path(folder);
  {
    JournalFile journal("n1.journal", owner);
    journal.read();
    std::filesystem::current_path("/");  // as daemons do
    EXPECT_EQ(error_of([&] { journal.append(records(0, 3)); }), "no error");
  }
  std::filesystem::current_path(here);
  EXPECT_EQ(count_of(JournalFile(file).read()), 3U);
}

// As `flock FOLDER bruit node ...` does, so that no second one is started.
TEST_F(JournalPlaceTest, WhoeverHasTheFolderLockedKeepsNobodyOut) {
  const int held = ::open(folder.c_str(), O_RDONLY | O_DIRECTORY);
  ASSERT_EQ(::flock(held, LOCK_EX), 0);
  write(3);
  EXPECT_EQ(::close(held), 0);
}

TEST_F(JournalPlaceTest, AFolderInItsPlaceIsNamedAsOne) {
  make_folder(file);
  EXPECT_THAT(error_of([&] { JournalFile(file, owner); }),
              HasSubstr("n1.journal is a directory or a device; expected a journal"));
}

TEST_F(JournalPlaceTest, NothingIsWrittenToAFileThatIsNotInItsPlace) {
  for (const std::string& moved : {file.string(), file.string() + "-wal"}) {
    JournalFile journal(file, owner);
    const std::uint64_t before = journal.read().size();
    journal.append(records(before, before + 1));
    std::filesystem::rename(moved, folder / "elsewhere");
    EXPECT_THAT(error_of([&] { journal.append(records(before + 1, before + 2)); }),
                HasSubstr("was moved or removed"));
    std::ofstream(moved) << "another";
    EXPECT_THAT(error_of([&] { journal.append(records(before + 1, before + 2)); }),
                HasSubstr("was moved or removed"));
    std::filesystem::rename(folder / "elsewhere", moved);
    journal.append(records(before + 1, before + 2));
    EXPECT_EQ(count_of(journal.read()), before + 2);
  }
}

TEST_F(JournalPlaceTest, AFolderThatCannotBeUsedIsNamed) {
  EXPECT_THAT(error_of([&] { JournalFile(folder / "not there" / "n1.journal", owner); }),
              AllOf(HasSubstr("not there/n1.journal"), HasSubstr("Use a directory")));
  std::ofstream(folder / "file") << "";
  EXPECT_THAT(error_of([&] { make_folder(folder / "file" / "below"); }),
              HasSubstr("cannot create the directory"));
  EXPECT_THAT(error_of([&] { JournalFile(folder / "none"); }), HasSubstr("does not exist"));
}

}  // namespace
}  // namespace bruit::journal::journal_place_test
