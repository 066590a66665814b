#include "cluster/state/system_entry_checker.h"

#include <doctest/doctest.h>

#include "cluster/commands/checked_commit.h"
#include "cluster/commands/list.h"
#include "cluster/replica/append_rules.h"
#include "cluster/signing/any_signature_for_test.h"
#include "cluster/signing/evidence.h"
#include "cluster/state/checked_epoch.h"
#include "cluster/state/checked_share.h"
#include "cluster/state/group_decisions.h"
#include "cluster/state/state_machine.h"
#include "storage/memory_store.h"

namespace aerolith {
namespace {

/// The system group's log after the start of its checks.
struct CheckedSystemLog {
    MvccStore store{std::make_unique<MemoryStore>(std::make_shared<MemoryStoreImage>())};
    StateMachine machine{kSystemGroup, store, testing::AnySignature::options()};

    CheckedSystemLog() {
        REQUIRE(apply(encode_entry(SetMember{2, "host:1", MemberKey()})) == "applied");
        REQUIRE(apply(checked_epoch_entry({})) == "applied");
    }

    std::string apply(std::string_view entry) {
        const LogRecord record{LogRecordKind::kEntry, kSystemGroup, machine.applied().index + 1, 1,
                               entry};
        REQUIRE(machine.apply({&record, 1}).ok());
        const std::vector<CommitDecision> failed = machine.take_rejections();
        if (failed.empty()) return "applied";
        if (failed[0].verdict == CommitVerdict::kIgnoredEntry) return "ignored";
        return failed[0].verdict == CommitVerdict::kRejectedEntry ? "rejected" : "failed";
    }
    std::string commit(std::string_view inner) {
        const auto slot = static_cast<std::uint32_t>(machine.applied().index);
        return apply(CheckedCommit{{2, slot}, {{slot, 0}, {}, {}, {}}, inner}.entry());
    }
    std::string transaction(std::initializer_list<EncodedWrite> writes,
                            const std::vector<std::uint32_t>& dropped = {}) const {
        WriteTransactionBuilder builder(dropped);
        for (const EncodedWrite& write : writes) builder.add(write);
        std::string entry = builder.take();
        WriteTransactionBuilder::set_timestamp(entry, {machine.visible().value + 1});
        return entry;
    }
    bool may_append(const std::string& data, std::int64_t wall_micros,
                    std::uint64_t group = kSystemGroup, const RaftEntry* previous = nullptr) {
        const RaftEntry entry{1, RaftEntryKind::kCommand,
                              std::make_shared<const std::string>(data)};
        const std::function<const RaftEntry*(RaftIndex)> earlier = [&](RaftIndex) {
            return previous;
        };
        return aerolith::may_append({group, 9, entry, earlier, store, wall_micros, 0});
    }
};

EncodedWrite replacement_of(std::string_view key, std::string_view row = {}) {
    return {WriteEffect::kReplace, std::nullopt, key, row, {}};
}

TEST_CASE("checked system log: only a valid checked commit changes rows") {
    CheckedSystemLog log;
    const std::string plain = log.transaction({replacement_of("keys")});
    CHECK(log.apply(plain) == "rejected");
    CHECK(log.apply(encode_entry(OriginatedCommand{{2, 1}, plain})) == "rejected");
    CHECK(log.apply(encode_entry(GroupCommit{{}, {1}, writes_of(plain).value()})) == "rejected");
    CHECK(log.commit(encode_entry(OriginatedCommand{{2, 1}, plain})) == "rejected");
    CHECK(log.commit(log.transaction({replacement_of("key")})) == "ignored");
    CHECK(log.commit(log.transaction({replacement_of("keys"), replacement_of("keys")})) ==
          "ignored");
    CHECK(log.commit(encode_entry(
              CommitParts{{LoggedParts::Step::kWrite, {{"lost", ""}}}, plain})) == "ignored");
    CHECK(log.machine.visible() == Timestamp());
    CHECK(log.commit(plain) == "applied");
}

TEST_CASE("checked system log: only its bytes make an entry malformed") {
    CheckedSystemLog log;
    for (const std::string& entry :
         {encode_entry(DropIndex{{1}, 20'000}), checked_epoch_entry({1, false}),
          encode_entry(SetReplication{{ReplicationMode::kCrash, 7, false}})}) {
        CHECK(log.apply(entry) == "rejected");
        CHECK(is_well_formed_system_entry(entry));
        CHECK(!is_well_formed_system_entry(entry.substr(0, entry.size() - 1)));
    }
    CHECK(is_well_formed_system_entry(encode_entry(SetMember{3, "host:1"})));
    CHECK(is_well_formed_system_entry(encode_entry(Approve{2, 1})));
    CHECK(!is_well_formed_system_entry(encode_entry(SetMember{0, "host:1"})));
    CHECK(!is_well_formed_system_entry(encode_entry(SetEvidence{2, "no evidence"})));
    CHECK(!is_well_formed_system_entry(log.transaction({})));
}

TEST_CASE("checked system log: only a dropped index is purged") {
    CheckedSystemLog log;
    const std::string purge = encode_entry(DropIndex{{1}, 20'000});
    CHECK(log.apply(purge) == "rejected");
    CHECK(log.commit(log.transaction({}, {20'000})) == "applied");
    CHECK(log.apply(purge) == "applied");
    CHECK(log.apply(purge) == "ignored");
    CHECK(log.store.is_purged(keys_of_index(20'000).start, {0}));
    CHECK(!log.store.is_purged(keys_of_index(20'000).start, {1}));
}

TEST_CASE("checked system log: an index is purged only after its table's retention") {
    CheckedSystemLog log;
    const std::string key =
        with_big_endian({}, kRetentionIndex, std::uint32_t{1}, std::uint32_t{20'000});
    const std::string second = encode_fields(std::int64_t{1000});
    REQUIRE(log.commit(log.transaction({replacement_of(key, second)})) == "applied");
    REQUIRE(log.commit(log.transaction({}, {20'000})) == "applied");
    const std::string purge = encode_entry(DropIndex{{2}, 20'000});
    CHECK(log.apply(purge) == "ignored");
    REQUIRE(log.apply(encode_entry(TimestampAdvance{Timestamp::start_of_millisecond(2'000'000)})) ==
            "applied");
    CHECK(log.apply(purge) == "applied");
}

TEST_CASE("checked system log: a decision never changes, and its deletion is recorded") {
    CheckedSystemLog log;
    const std::string key = decision_key(2, 7), mark = deleted_decisions_key(2);
    const std::string six = encode_fields(std::uint64_t{6}),
                      seven = encode_fields(std::uint64_t{7});
    const EncodedWrite deletion{WriteEffect::kDelete, std::nullopt, key, {}, {}};
    const EncodedWrite abort{WriteEffect::kInsertNew, Timestamp(), key, {}, {}};
    CHECK(log.commit(log.transaction({abort})) == "applied");
    CHECK(log.commit(log.transaction({deletion, replacement_of(mark, seven)})) == "ignored");
    CHECK(log.commit(log.transaction({replacement_of(resolved_mark_key(2, 3), seven)})) ==
          "failed");
    CHECK(log.commit(log.transaction({replacement_of(resolved_mark_key(2, 2), seven)})) ==
          "applied");
    CHECK(log.commit(log.transaction({replacement_of(key)})) == "ignored");
    CHECK(log.commit(log.transaction({deletion, replacement_of(mark, six)})) == "ignored");
    CHECK(log.commit(log.transaction({deletion, replacement_of(mark, seven)})) == "applied");
    CHECK(log.commit(log.transaction({replacement_of(mark, six)})) == "ignored");
    CHECK(log.commit(log.transaction({abort})) == "failed");
}

TEST_CASE("checked system log: a decision commits only the share that its gateway describes") {
    using Kind = GroupDecision::Kind;
    CheckedSystemLog log;
    CheckedShare share{{}, {}, 0, "digest", {}, {}, 2, {{20'000, 20'001}}};
    const auto decide = [&](const CommittedShare& named) {
        const std::string key = decision_key(2, ++share.index), row = encode_fields(named);
        log.commit(log.transaction({{WriteEffect::kInsertNew, Timestamp(), key, row, {}}}));
        return read_group_decision(log.store, 2, share).value().kind;
    };
    CHECK(decide({2, "digest", share.scope}) == Kind::kCommitted);
    CHECK(decide({2, "other", share.scope}) == Kind::kAborted);
    CHECK(decide({2, "digest", {{20'000}}}) == Kind::kAborted);
    share.fence = {log.machine.visible().value + 1};
    CHECK(decide({2, "digest", share.scope}) == Kind::kAborted);
    CHECK(decide({2, "digest", share.scope}) == Kind::kCommitted);
    share.gateway = 3;
    CHECK(decide({2, "digest", share.scope}) == Kind::kAborted);
    CHECK(decide({3, "digest", share.scope}) == Kind::kUndecided);
}

TEST_CASE("checked system log: a row that is ahead of a group delays reads only until a fence") {
    CheckedSystemLog log;
    const auto is_delayed = [&](const MemberProgress& member) {
        return has_claim_ahead(log.store, 2, member, {9}).value();
    };
    const std::string key = decision_key(2, 7);
    REQUIRE(log.commit(log.transaction({{WriteEffect::kInsertNew, Timestamp(), key, {}, {}}})) ==
            "applied");
    CHECK(is_delayed({{0}, 0, 6}));
    CHECK(!is_delayed({{0}, 0, 7}));
    CHECK(!is_delayed({{1}, 0, 6}));
    REQUIRE(log.commit(log.transaction({replacement_of(handover_mark_key(2, 5, 2))})) == "applied");
    CHECK(is_delayed({{1}, 4, 7}));
    CHECK(!is_delayed({{1}, 5, 7}));
    CHECK(!is_delayed({{2}, 4, 7}));
    CHECK(log.commit(log.transaction({replacement_of(handover_mark_key(2, 5, 3))})) == "failed");
    const auto fence = [](Timestamp at) {
        return encode_entry(GroupCommit{{{checked_records::kFence, encode_fields(at)}}});
    };
    CHECK(log.may_append(fence({2}), 0, 2));
    CHECK(!log.may_append(fence({9}), 0, 2));
}

TEST_CASE("checked system log: only valid evidence is stored, and it is never replaced") {
    CheckedSystemLog log;
    const auto record_votes = [&](RaftNode voter, RaftNode second_candidate) {
        Evidence evidence;
        evidence.first.statement = {AttestationKind::kVote, voter, 1};
        evidence.second = evidence.first;
        evidence.second.statement.candidate = second_candidate;
        return log.apply(encode_entry(SetEvidence{voter, encode_evidence(evidence)}));
    };
    CHECK(record_votes(2, 0) == "ignored");  // no contradiction
    CHECK(record_votes(3, 1) == "ignored");  // no recorded key
    CHECK(record_votes(2, 1) == "applied");
    CHECK(record_votes(2, 0) == "ignored");
    CHECK(record_votes(2, 4) == "ignored");
}

TEST_CASE("checked system log: the checks end only after a change of mode") {
    CheckedSystemLog log;
    const std::string end = checked_epoch_entry({1, false});
    CHECK(log.apply(end) == "rejected");
    CHECK(log.apply(encode_entry(SetReplication{{ReplicationMode::kCrash, 1, false}})) ==
          "applied");
    CHECK(log.apply(end) == "rejected");
    CHECK(log.apply(encode_entry(SetReplication{{ReplicationMode::kCrash, 1, true}})) == "applied");
    CHECK(log.apply(end) == "applied");
    CHECK(log.apply(log.transaction({replacement_of("keys")})) == "applied");
}

TEST_CASE("append rules: timestamps follow the clock or the log") {
    constexpr std::int64_t kNow = 1'700'000'000'000'000, kHour = 3'600'000'000;
    CheckedSystemLog log;
    const Timestamp now = Timestamp::start_of_millisecond(kNow);
    const std::string advance = encode_entry(TimestampAdvance{now});
    const std::string next = encode_entry(TimestampAdvance{{now.value + 1}});
    const std::string resolve = encode_entry(GroupCommit{{}, now});
    const RaftEntry previous{1, RaftEntryKind::kCommand,
                             std::make_shared<const std::string>(advance)};
    CHECK(log.may_append(advance, kNow));
    CHECK(!log.may_append(next, kNow - kHour));
    CHECK(log.may_append(next, kNow - kHour, kSystemGroup, &previous));
    CHECK(!log.may_append(resolve, kNow, kSystemGroup + 1));
    REQUIRE(log.apply(advance) == "applied");
    CHECK(log.may_append(next, kNow - kHour));
    CHECK(log.may_append(resolve, kNow, kSystemGroup + 1));
    CHECK(!log.may_append(encode_entry(TimestampAdvance{{UINT64_MAX}}), kNow));
}

TEST_CASE("append rules: the node must know the mode and the version") {
    CheckedSystemLog log;
    CHECK(log.may_append(checked_epoch_entry({0, true}), 0));
    CHECK(!log.may_append(checked_epoch_entry({1, false}), 0));
    CHECK(log.may_append(encode_entry(SetVersion{1}), 0));
    CHECK(!log.may_append(encode_entry(SetVersion{UINT32_MAX}), 0));
}

}  // namespace
}  // namespace aerolith
