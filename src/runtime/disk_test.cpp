#include "runtime/disk.h"

#include <doctest/doctest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>

namespace aerolith {
namespace {

TEST_CASE("a named pipe without a writer is an error, not a wait") {
    const std::string path =
        std::filesystem::temp_directory_path() / fmt::format("aerolith-pipe-{}", getpid());
    REQUIRE(mkfifo(path.c_str(), 0600) == 0);
    const Result<std::unique_ptr<File>> file = system_disk().open(path, OpenMode::kRead);
    std::filesystem::remove(path);
    char byte = 0;
    CHECK((!file.ok() || !(*file)->pread(&byte, 1, 0).ok()));
}

}  // namespace
}  // namespace aerolith
