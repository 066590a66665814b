#include "cluster/state/commit_checker.h"

#include <doctest/doctest.h>

#include "cluster/commands/list.h"
#include "cluster/state/origin_registry.h"
#include "cluster/state/state_machine.h"
#include "storage/memory_store.h"

namespace aerolith {
namespace {

using enum CommitVerdict;

SigningKey gateway_key(std::uint8_t node) {
    return SigningKey::from_seed({node});
}

std::string entry_of_member(std::uint8_t node) {
    return encode_entry(SetMember{node, "host:1", MemberKey{gateway_key(node).public_key()}});
}

/// Returns the commit with the signature of `signer`. `commit.inner` is a WriteTransaction or empty.
CheckedCommit signed_by(std::uint8_t signer, CheckedCommit commit,
                        std::string_view cluster = "test") {
    CommitDigest digest = CommitDigest::begin(cluster, commit).value();
    if (!commit.inner.empty()) REQUIRE(digest.add(writes_of(commit.inner).value()).ok());
    commit.author.signature = gateway_key(signer).sign(digest.finish());
    return commit;
}

/// A log in which node 2 commits, each entry in a slot of its own unless it says otherwise.
struct CheckedLog {
    std::vector<std::string> entries{entry_of_member(2)};
    std::map<std::uint64_t, CommitVerdict> rejected;  // by index
    std::shared_ptr<Signatures> verifier = std::make_shared<NodeSignatures>(gateway_key(1));

    void add(CommitVerdict expected, std::uint64_t commit, WriteEffect effect, std::string_view key,
             std::uint64_t replaces, CommitConditions conditions = {}) {
        WriteTransactionBuilder builder({});
        builder.add(effect, key, "row", Timestamp{replaces});
        std::string inner = builder.take();
        WriteTransactionBuilder::set_timestamp(inner, {commit});
        if (conditions.ticket.slot == 0)
            conditions.ticket.slot = 100 + static_cast<std::uint32_t>(entries.size());
        add(expected, signed_by(2, {{2, entries.size()}, conditions, inner}));
    }

    void add(CommitVerdict expected, const CheckedCommit& commit) {
        entries.push_back(commit.entry());
        if (expected != kCommitted && expected != kAbandoned) rejected[entries.size()] = expected;
    }

    /// Applies so many entries at a time, and returns the rejections.
    auto verdicts(std::size_t at_once, bool collects, OriginRegistry* origins = nullptr) const {
        MvccStore store(std::make_unique<MemoryStore>(std::make_shared<MemoryStoreImage>()));
        StateMachine machine(kSystemGroup, store, {.cluster = "test", .signatures = verifier});
        REQUIRE(machine.load().ok());
        machine.set_origins(origins);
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

CommitConditions holding_row(std::uint8_t mode, std::uint16_t conflicts, std::uint64_t since,
                             std::string row_key = {}) {
    CommitConditions conditions;
    conditions.held_locks.push_back({{}, mode, conflicts, {since}, false, std::move(row_key)});
    return conditions;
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
    log.add(kAbandoned, signed_by(2, {{2, 99}, {.ticket = {1, used_at}}, {}}));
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

    log.add(kCommitted, 50, kInsert, "g", 0, holding_row(1, 1 << 4, 46));
    log.add(kLockConflict, 51, kInsert, "h", 0, holding_row(4, 0x1e, 46));
    log.add(kCommitted, 52, kInsert, "h", 0, holding_row(1, 1 << 4, 46));
    log.add(kLockedRowChanged, 53, kInsert, "i", 0, holding_row(0, 0, 50, "h"));
    log.add(kCommitted, 54, WriteEffect::kDelete, "h", 52, holding_row(0, 0, 52, "h"));
    log.add(kCommitted, 55, kInsert, "i", 0, holding_row(0, 0, 50, "h"));
    log.add(kLockUnverifiable, 56, kInsert, "j", 0, holding_row(200, 0, 55));

    for (std::size_t at_once = 1; at_once <= log.entries.size(); ++at_once) {
        CHECK(log.verdicts(at_once, false) == log.rejected);
        CHECK(log.verdicts(at_once, true) == log.rejected);
    }
}

/// Returns a WriteTransaction that inserts a row for each character of `keys`.
std::string inserting(std::string_view keys, std::uint64_t commit,
                      const std::vector<std::uint32_t>& dropped = {}) {
    WriteTransactionBuilder builder(dropped);
    for (const char& key : keys) builder.add(WriteEffect::kInsertNew, {&key, 1}, "row");
    std::string entry = builder.take();
    WriteTransactionBuilder::set_timestamp(entry, {commit});
    return entry;
}

TEST_CASE("checked commits: an altered commit has no effect and leaves the ticket valid") {
    CheckedLog log;
    log.entries.push_back(entry_of_member(3));
    const std::string sent = inserting("ab", 0), logged = inserting("ab", 10);
    CheckedCommit commit = signed_by(2, {{2, 7}, holding(3, 1 << 8, 0), sent, {.role = 10}});
    commit.inner = logged;
    const auto add_altered = [&](const auto& alter) {
        CheckedCommit altered = commit;
        alter(altered);
        log.add(kNotSigned, altered);
    };
    add_altered([](CheckedCommit& each) { each.origin.node = 3; });
    add_altered([](CheckedCommit& each) { each.origin.node = 4; });
    add_altered([](CheckedCommit& each) { ++each.origin.number; });
    add_altered([](CheckedCommit& each) { ++each.author.role; });
    add_altered([](CheckedCommit& each) { ++each.conditions.ticket.slot; });
    add_altered([](CheckedCommit& each) { each.conditions.locks.clear(); });
    for (const std::string& inner : {inserting("a", 10), inserting("ba", 10), inserting("abb", 10),
                                     inserting("ab", 10, {5}), std::string()})
        add_altered([&](CheckedCommit& each) { each.inner = inner; });
    log.add(kNotSigned, signed_by(3, commit));
    log.add(kNotSigned, signed_by(2, commit, "other"));
    log.add(kCommitted, commit);

    OriginRegistry origins(2);
    const OriginRegistry::OutcomePtr outcome = origins.expect(7, commit.conditions.ticket);
    CHECK(log.verdicts(1, false, &origins) == log.rejected);
    CHECK(outcome->decision.index == log.entries.size());
    CHECK(log.verdicts(log.entries.size(), false) == log.rejected);
}

TEST_CASE("checked commits: the signature covers the parts, but not their boundaries") {
    CheckedLog log;
    const auto stage = [&](std::string_view keys) {
        const std::string name(keys), transaction = inserting(keys, 0);
        const std::string_view writes = writes_of(transaction).value();
        GroupCommit entry;
        entry.records.push_back({LoggedParts::kWritesRecord + name, encode_fields(writes)});
        log.entries.push_back(encode_entry(entry));
        return LoggedParts::Part{name, LoggedWrites::hash(writes)};
    };
    const LoggedParts::Part first = stage("ab"), second = stage("c");
    const std::string sent = inserting("abcd", 0), rest = inserting("d", 10);
    CheckedCommit commit = signed_by(2, {{2, 7}, {}, sent});
    const auto add = [&](CommitVerdict expected, std::vector<LoggedParts::Part> parts) {
        const std::string inner =
            encode_entry(CommitParts{{LoggedParts::Step::kWrite, std::move(parts)}, rest});
        commit.inner = inner;
        log.add(expected, commit);
    };
    add(kNotSigned, {first});
    add(kNotSigned, {second, first});
    add(kCommitted, {first, second});
    CHECK(log.verdicts(log.entries.size(), false) == log.rejected);
}

TEST_CASE("checked commits: a change of mode or the gateway's removal rejects a delayed commit") {
    CheckedLog log;
    log.entries.push_back(encode_entry(SetReplication{}));
    log.add(kTicketUsed, 10, WriteEffect::kInsertNew, "a", 0);
    log.add(kCommitted, 11, WriteEffect::kInsertNew, "a", 0, {.ticket = {1, 2}});
    SUBCASE("removed") {
        log.entries.push_back(encode_entry(SetMember{2, {}}));
    }
    SUBCASE("quarantined") {
        log.entries.push_back(encode_entry(SetAdminState{2, {.quarantined = true}}));
    }
    log.add(kGatewayRemoved, 12, WriteEffect::kInsertNew, "b", 0, {.ticket = {2, 2}});
    CHECK(log.verdicts(log.entries.size(), false) == log.rejected);
}

TEST_CASE("checked commits: a node has a limited number of slots") {
    CHECK(CommitConditions{.ticket = {CommitTicket::kSlots - 1, 0}}.valid());
    CHECK(!CommitConditions{.ticket = {CommitTicket::kSlots, 0}}.valid());
}

}  // namespace
}  // namespace aerolith
