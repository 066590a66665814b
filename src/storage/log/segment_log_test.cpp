#include <doctest/doctest.h>

#include <map>
#include <thread>

#include "runtime/disk.h"
#include "runtime/random.h"
#include "security/digest.h"
#include "storage/encoding/crc32c.h"
#include "storage/log/log_segment.h"
#include "storage/log/log_store.h"
#include "storage/stores_for_test.h"

namespace aerolith {
namespace {

struct LogDirectory {
    const ScratchDirectory parent;
    const std::string path = parent.path + "/log";

    std::unique_ptr<LogStore> open() {
        return open_segment_log(path, {.segment_bytes = 16 << 10, .on_fatal = {}}, system_runtime())
            .value();
    }
    std::vector<std::string> segments() const {
        std::vector<std::string> names;
        const std::vector<std::string> all = system_disk().list(path).value();
        for (const std::string& name : all) {
            if (name.starts_with("segment-")) names.push_back(path + "/" + name);
        }
        return names;
    }
};

using Entries = std::vector<std::pair<std::uint64_t, std::string>>;

Entries entries_of(LogStore& log) {
    Entries entries;
    REQUIRE(log.replay([&](const LogRecord& record) {
                   entries.emplace_back(record.index, record.data);
                   return Status();
               })
                .ok());
    return entries;
}

void append_one(LogStore& log, std::uint64_t index, const std::string& data, bool sync = true) {
    LogRecord record{LogRecordKind::kEntry, 1, index, 1, data};
    REQUIRE(log.append({&record, 1}, sync).ok());
}

void flip_byte(const std::string& path, std::uint64_t at) {
    auto file = system_disk().open(path, OpenMode::kReadWrite).value();
    char byte;
    REQUIRE(file->pread(&byte, 1, at).value() == 1);
    byte = static_cast<char>(~byte);
    REQUIRE(file->pwrite({&byte, 1}, at).ok());
}

TEST_CASE("a long record, which is written from where it lies, is read as any other") {
    LogDirectory directory;
    Entries want;
    for (std::size_t beyond = 0; beyond <= 8; ++beyond) {
        auto log = directory.open();
        REQUIRE((entries_of(*log) == want));
        const std::string first = "short",
                          last((1u << 20) + beyond, static_cast<char>('a' + beyond));
        const LogRecord records[] = {{LogRecordKind::kEntry, 1, want.size() + 1, 1, first},
                                     {LogRecordKind::kEntry, 1, want.size() + 2, 1, last}};
        REQUIRE(log->append(records, true).ok());
        for (const LogRecord& record : records) want.emplace_back(record.index, record.data);
    }
    CHECK((entries_of(*directory.open()) == want));
}

TEST_CASE("the log replays what was appended, over segments, large entries and restarts") {
    LogDirectory directory;
    Entries want;
    SeededRandom random(4);
    std::uint64_t index = 0;
    for (int round = 0; round < 6; ++round) {
        auto log = directory.open();
        REQUIRE(entries_of(*log) == want);
        for (int i = 0; i < 20; ++i) {
            std::string data(random.below(i == 7 ? 60000 : 2000), static_cast<char>('a' + round));
            append_one(*log, ++index, data, random.below(2) == 0);
            want.emplace_back(index, data);
        }
        REQUIRE(log->sync().ok());
    }
    auto log = directory.open();
    REQUIRE(entries_of(*log) == want);
    std::size_t before = directory.segments().size();
    REQUIRE(log->drop_below({{1, index - 30}}).ok());
    CHECK(directory.segments().size() < before);
    append_one(*log, ++index, "after");
    want.emplace_back(index, "after");
    log = directory.open();
    Entries left = entries_of(*log);
    REQUIRE(left.size() >= 31);
    REQUIRE(std::equal(left.rbegin(), left.rend(), want.rbegin()));
}

TEST_CASE("groups append at the same time, and none loses a record") {
    LogDirectory directory;
    constexpr std::uint64_t kGroups = 6, kEntries = 200;
    {
        auto log = directory.open();
        entries_of(*log);
        std::vector<std::thread> writers;
        for (std::uint64_t group = 1; group <= kGroups; ++group) {
            writers.emplace_back([&log, group] {
                for (std::uint64_t index = 1; index <= kEntries; ++index) {
                    const std::string data = fmt::format("{} of {}", index, group);
                    LogRecord record{LogRecordKind::kEntry, group, index, 1, data};
                    CHECK(log->append({&record, 1}, true).ok());
                }
            });
        }
        for (std::thread& writer : writers) writer.join();
        CHECK(log->statistics().syncs <= kGroups * kEntries);
    }
    std::map<std::uint64_t, std::uint64_t> last;
    Status replayed = directory.open()->replay([&](const LogRecord& record) {
        CHECK(record.index == ++last[record.group]);
        CHECK(record.data == fmt::format("{} of {}", record.index, record.group));
        return Status();
    });
    REQUIRE(replayed.ok());
    CHECK(last.size() == kGroups);
    for (const auto& [group, index] : last) CHECK(index == kEntries);
}

TEST_CASE("what is written again at the end keeps no segment") {
    LogDirectory directory;
    auto log = directory.open();
    entries_of(*log);
    const std::string idle = "idle", busy(1000, 'b');
    for (std::uint64_t index = 1; index <= 3; ++index) {
        LogRecord record{LogRecordKind::kEntry, 2, index, 1, idle};
        REQUIRE(log->append({&record, 1}, true).ok());
    }
    std::uint64_t index = 0;
    for (int i = 0; i < 50; ++i) append_one(*log, ++index, busy);
    const std::size_t all = directory.segments().size();
    REQUIRE(log->drop_below({{1, index}, {2, 0}}).ok());
    CHECK(directory.segments().size() == all);
    for (std::uint64_t again = 1; again <= 3; ++again) {
        LogRecord record{LogRecordKind::kEntry, 2, again, 1, idle};
        REQUIRE(log->append({&record, 1}, true).ok());
    }
    REQUIRE(log->drop_below({{1, index}, {2, 0}}).ok());
    CHECK(directory.segments().size() < all);
    log = directory.open();
    std::uint64_t left = 0;
    REQUIRE(log->replay([&](const LogRecord& record) {
                   if (record.group == 2) left = record.index;
                   return Status();
               })
                .ok());
    CHECK(left == 3);
}

TEST_CASE("a torn end is cut off and does not come back") {
    LogDirectory directory;
    {
        auto log = directory.open();
        entries_of(*log);
        append_one(*log, 1, "first");
        append_one(*log, 2, "torn", false);
        append_one(*log, 3, "behind", false);
    }
    const std::uint64_t second =
        LogSegment::kHeadBytes + LogSegment::kBatchHeadBytes + LogSegment::kRecordHeadBytes + 8;
    flip_byte(directory.segments().back(),
              second + LogSegment::kBatchHeadBytes + LogSegment::kRecordHeadBytes);
    {
        auto log = directory.open();
        REQUIRE(entries_of(*log) == Entries{{1, "first"}});
        append_one(*log, 2, "new!");  // as long as the torn one
    }
    auto log = directory.open();
    CHECK(entries_of(*log) == Entries{{1, "first"}, {2, "new!"}});
}

TEST_CASE("damage before an acknowledged batch is corruption") {
    LogDirectory directory;
    {
        auto log = directory.open();
        entries_of(*log);
        for (std::uint64_t i = 1; i <= 3; ++i) append_one(*log, i, "x");
    }
    flip_byte(directory.segments().back(), LogSegment::kHeadBytes + 1);
    auto log = directory.open();
    Status replayed = log->replay([](const LogRecord&) { return Status(); });
    REQUIRE_FALSE(replayed.ok());
    CHECK(replayed.error().state() == SqlState::kDataCorrupted);
}

TEST_CASE("batch bytes are what they were") {
    CHECK(crc32c(0, "123456789") == 0xE3069283);
    LogDirectory directory;
    REQUIRE(system_disk().create_directories(directory.path).ok());
    auto file = system_disk().open(directory.path + "/segment", OpenMode::kCreate).value();
    auto segment =
        LogSegment::begin(std::move(file), "segment", 1, 0x1122334455667788, 8192).value();
    LogRecord record{LogRecordKind::kEntry, 1, 2, 3, "abc"};
    std::string batch;
    segment->encode_batch({&record, 1}, 5, 4, batch);
    const std::string text = to_hex(batch);
    CHECK(text.substr(8, 56) ==
          "d5c1b7a3"
          "0500000000000000"
          "0400000000000000"
          "2800000000000000");
    CHECK(text.substr(64, 8) == "01000000");
    CHECK(text.substr(80) ==
          "03000000"
          "01000000"
          "0100000000000000"
          "0200000000000000"
          "0300000000000000"
          "6162630000000000");
    CHECK(text.substr(0, 8) == "20cbe6ca");
    CHECK(text.substr(72, 8) == "e36ad7eb");
}

}  // namespace
}  // namespace aerolith
