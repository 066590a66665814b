#include "session/settings/setting_files.h"

#include <doctest/doctest.h>
#include <unistd.h>

#include <filesystem>

namespace aerolith {
namespace {

std::string parsed(std::string_view line) {
    const std::vector<FileSetting> settings = parse_setting_file("f", line);
    if (settings.empty()) return "nothing";
    return settings[0].error.empty() ? settings[0].name + "|" + settings[0].value : "wrong";
}

TEST_CASE("lines of a file of settings") {
    CHECK(parsed("  # a = 1") == "nothing");
    CHECK(parsed("a=1") == "a|1");
    CHECK(parsed("\tmy.own 4MB  # why\r") == "my.own|4MB");
    CHECK(parsed(R"(a = 'it''s \'#\' \\ \t')") == "a|it's '#' \\ \t");
    CHECK(parsed("a = ''") == "a|");
    for (std::string_view wrong : {"a", "a =", "= 1", "a = 1 2", "a = 'open", "a = 'open\\"})
        CHECK(parsed(wrong) == "wrong");
    CHECK(parse_setting_file("f", "\n# x\na = 1\n")[0].line == 3);
}

TEST_CASE("files of settings with a wrong line change nothing, and keep a server from starting") {
    const auto path = std::filesystem::temp_directory_path() / fmt::format("settings_{}", getpid());
    std::filesystem::create_directories(path);
    SettingFiles files(system_disk(), path);
    REQUIRE(files.open().ok());
    REQUIRE(files.alter("work_mem", "8MB").ok());
    REQUIRE(files.alter("my.own", R"(it's \n)").ok());
    CHECK_FALSE(files.values().contains("work_mem"));
    REQUIRE(system_disk().replace_file(files.main_file(), "WORK_MEM = 1MB\n").ok());
    REQUIRE(files.reload().ok());
    const SettingFiles::Values right{{"my.own", R"(it's \n)"}, {"work_mem", "8MB"}};
    CHECK(files.values() == right);
    for (std::string_view wrong : {"lock_timeout = soon", "no_such = 1", "port = 1", "a b c"}) {
        REQUIRE(system_disk().replace_file(files.main_file(), fmt::format("\n{}", wrong)).ok());
        CHECK(files.reload().error().message().ends_with("postgresql.conf\" line 2"));
        CHECK(files.values() == right);
        CHECK_FALSE(SettingFiles(system_disk(), path).open().ok());
    }
    std::filesystem::remove_all(path);
}

}  // namespace
}  // namespace aerolith
