#include "cluster/state/commit_checker.h"

#include <doctest/doctest.h>

#include "cluster/commands/list.h"
#include "cluster/state/state_machine.h"
#include "storage/memory_store.h"

namespace aerolith {
namespace {

using enum CommitVerdict;

/// A log in which node 2 commits, each entry in a slot of its own unless it says otherwise.
struct CheckedLog {
    std::vector<std::string> entries;
    std::map<std::uint64_t, CommitVerdict> rejected;  // by index

    void add(CommitVerdict expected, std::uint64_t commit, WriteEffect effect, std::string_view key,
             std::uint64_t replaces, CommitConditions conditions = {}) {
        WriteTransactionBuilder builder({});
        builder.add(effect, key, "row", Timestamp{replaces});
        std::string inner = builder.take();
        WriteTransactionBuilder::set_timestamp(inner, {commit});
        if (conditions.ticket.slot == 0)
            conditions.ticket.slot = 100 + static_cast<std::uint32_t>(entries.size());
        entries.push_back(CheckedCommit{{2, entries.size()}, conditions, inner}.entry());
        if (expected != kCommitted) rejected[entries.size()] = expected;
    }

    /// Applies so many entries at a time, and returns the rejections.
    auto verdicts(std::size_t at_once, bool collects) const {
        MvccStore store(std::make_unique<MemoryStore>(std::make_shared<MemoryStoreImage>()));
        StateMachine machine(kSystemGroup, store);
        REQUIRE(machine.load().ok());
        std::vector<LogRecord> records;
        for (const std::string& entry : entries)
            records.push_back({LogRecordKind::kEntry, kSystemGroup, records.size() + 1, 1, entry});
        for (std::size_t at = 0; at < records.size(); at += at_once) {
            const std::size_t count = std::min(at_once, records.size() - at);
            REQUIRE(machine.apply(std::span(records).subspan(at, count)).ok());
            if (!collects) continue;
            store.set_horizon(machine.visible());
            REQUIRE(store.collect_garbage({}).ok());
        }
        std::map<std::uint64_t, CommitVerdict> found;
        for (const CommitDecision& each : machine.take_rejections())
            found[each.index] = each.verdict;
        return found;
    }
};

CommitConditions holding(std::uint8_t mode, std::uint16_t conflicts, std::uint64_t since) {
    return {{}, {{7, mode, conflicts, {since}}}, {}, {}};
}

CommitConditions having_read(std::uint64_t rows, std::uint64_t snapshot) {
    return {{}, {}, {snapshot}, {{"read", "reae", rows}}};
}

TEST_CASE("checked commits: verdicts depend on neither batches nor garbage collection") {
    constexpr auto kInsert = WriteEffect::kInsertNew, kReplace = WriteEffect::kReplace;
    CheckedLog log;
    log.add(kCommitted, 10, kInsert, "key", 0);
    log.add(kRowChanged, 11, kInsert, "key", 0);
    log.add(kCommitted, 12, kReplace, "key", 10);
    log.add(kRowChanged, 13, kReplace, "key", 10);
    log.add(kRowChanged, 14, kReplace, "key", 13);
    log.add(kCommitted, 15, WriteEffect::kDelete, "key", 12);
    log.add(kRowChanged, 16, kReplace, "key", 15);
    log.add(kCommitted, 17, kInsert, "key", 0);

    log.add(kTimestampTooLow, 17, kInsert, "other", 0);
    log.entries.push_back(encode_entry(TimestampAdvance{{20}}));
    log.entries.push_back(encode_entry(TimestampAdvance{{18}}));
    log.add(kTimestampTooLow, 20, kInsert, "other", 0);

    log.add(kCommitted, 21, kInsert, "once", 0, {{1, 0}, {}, {}, {}});
    const std::uint64_t used_at = log.entries.size();
    log.add(kCommitted, 22, WriteEffect::kDelete, "once", 21);
    log.add(kTicketUsed, 23, kInsert, "once", 0, {{1, 0}, {}, {}, {}});
    log.entries.push_back(CheckedCommit{{2, 99}, {{1, used_at}, {}, {}, {}}, {}}.entry());
    log.add(kTicketUsed, 24, kInsert, "once", 0, {{1, used_at}, {}, {}, {}});

    log.add(kCommitted, 30, kInsert, "a", 0, holding(3, 1 << 8, 0));
    log.add(kCommitted, 31, kInsert, "b", 0, holding(3, 1 << 8, 0));
    log.add(kTableLocked, 32, kInsert, "c", 0, holding(8, 0x1fe, 30));
    log.add(kCommitted, 33, kInsert, "c", 0, holding(8, 0x1fe, 31));
    log.add(kTableLocked, 34, kInsert, "d", 0, holding(3, 1 << 8, 31));

    log.add(kCommitted, 40, kInsert, "read1", 0);
    log.add(kCommitted, 41, kInsert, "read2", 0);
    log.add(kReadChanged, 42, kInsert, "e", 0, having_read(1, 40));
    log.add(kCommitted, 43, kInsert, "e", 0, having_read(2, 41));
    log.add(kCommitted, 44, WriteEffect::kDelete, "read1", 40);
    log.add(kReadChanged, 45, kInsert, "f", 0, having_read(2, 41));
    log.add(kCommitted, 46, kInsert, "read3", 0);
    log.add(kReadChanged, 47, kInsert, "f", 0, having_read(2, 41));

    for (std::size_t at_once = 1; at_once <= log.entries.size(); ++at_once) {
        CHECK(log.verdicts(at_once, false) == log.rejected);
        CHECK(log.verdicts(at_once, true) == log.rejected);
    }
}

TEST_CASE("checked commits: the digest covers all but the timestamp and the order of writes") {
    const auto digest = [](Origin origin, const CommitConditions& conditions, std::uint64_t commit,
                           std::initializer_list<std::pair<const char*, std::uint64_t>> writes,
                           const std::vector<std::uint32_t>& dropped = {}) {
        WriteTransactionBuilder builder(dropped);
        for (const auto& [key, version] : writes)
            builder.add(WriteEffect::kReplace, key, "row", Timestamp{version});
        std::string entry = builder.take();
        WriteTransactionBuilder::set_timestamp(entry, {commit});
        CommitDigest made = CommitDigest::begin(origin, conditions, entry).value();
        REQUIRE(made.add(writes_of(entry).value()).ok());
        return made.finish();
    };
    const Digest sent = digest({2, 3}, {}, 0, {{"a", 1}, {"b", 2}});
    CHECK(sent == digest({2, 3}, {}, 9, {{"b", 2}, {"a", 1}}));
    CHECK(sent != digest({2, 4}, {}, 0, {{"a", 1}, {"b", 2}}));
    CHECK(sent != digest({2, 3}, having_read(1, 1), 0, {{"a", 1}, {"b", 2}}));
    CHECK(sent != digest({2, 3}, {}, 0, {{"a", 1}, {"b", 3}}));
    CHECK(sent != digest({2, 3}, {}, 0, {{"a", 1}}));
    CHECK(sent != digest({2, 3}, {}, 0, {{"a", 1}, {"b", 2}}, {5}));
}

}  // namespace
}  // namespace aerolith
