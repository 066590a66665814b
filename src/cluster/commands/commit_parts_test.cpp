#include <doctest/doctest.h>

#include "cluster/commands/list.h"
#include "cluster/raft/raft_configuration.h"
#include "cluster/shards/shard_layout.h"
#include "cluster/state/state_machine.h"
#include "cluster/state/state_names.h"
#include "storage/memory_store.h"

namespace aerolith {
namespace {

/// What a group's replica does with an entry of its log.
Status apply_at(MvccStore& store, std::uint64_t index, std::string_view entry) {
    ApplyBatch batch(store, false);
    ApplyContext context(kSystemGroup, batch);
    context.set_index(index);
    context.set_large({});
    TRY(apply_entry(entry, context));
    return batch.commit();
}

std::string writes_of(std::string_view key, std::string_view row) {
    WriteTransactionBuilder builder({});
    const std::size_t head = builder.size();
    builder.add(WriteEffect::kInsertNew, key, row);
    return builder.take().substr(head);
}

std::string stage_entry(const std::string& name, std::string_view writes) {
    return encode_entry(
        GroupCommit{{{LoggedParts::kWritesRecord + name, ByteWriter().put(writes).take()}}});
}

LoggedParts::Part part(std::string name, std::string_view writes) {
    return {std::move(name), LoggedWrites::hash(writes)};
}

std::string commit_entry(std::vector<LoggedParts::Part> parts, Timestamp commit) {
    WriteTransactionBuilder builder({});
    builder.add(WriteEffect::kInsertNew, "inline", "row");
    std::string inner = builder.take();
    WriteTransactionBuilder::set_timestamp(inner, commit);
    const std::string named =
        encode_entry(CommitParts{{LoggedParts::Step::kWrite, std::move(parts)}, inner});
    return encode_entry(OriginatedCommand{{2, 3}, named});
}

bool has_part(MvccStore& store, const std::string& name) {
    std::string value;
    return store
        .get_state(state_names::group_record(kSystemGroup, LoggedParts::kWritesRecord + name),
                   value)
        .value();
}

TEST_CASE("parts take effect together with the entry that names them, at its timestamp") {
    MvccStore store(std::make_unique<MemoryStore>(std::make_shared<MemoryStoreImage>()));
    const std::string left = writes_of("left", "1"), right = writes_of("right", "2");
    REQUIRE(apply_at(store, 7, stage_entry("a", left)).ok());
    REQUIRE(apply_at(store, 8, stage_entry("b", right)).ok());
    RowBuffer row;
    CHECK_FALSE(store.get("left", {100}, row).value());
    const std::string entry = commit_entry({part("a", left), part("b", right)}, {50});
    CHECK(LoggedParts::step_of(entry) == LoggedParts::Step::kWrite);
    REQUIRE(apply_at(store, 9, entry).ok());
    for (std::string_view key : {"left", "right", "inline"}) {
        CHECK(store.get(key, {50}, row).value());
        CHECK_FALSE(store.get(key, {49}, row).value());
    }
    CHECK_FALSE(has_part(store, "a"));
    CHECK_FALSE(has_part(store, "b"));
}

TEST_CASE("a part that is missing, incomplete or not what was committed is never taken") {
    MvccStore store(std::make_unique<MemoryStore>(std::make_shared<MemoryStoreImage>()));
    const std::string writes = writes_of("key", "row"), half = writes.substr(0, 9);
    REQUIRE(apply_at(store, 7, stage_entry("a", writes)).ok());
    REQUIRE(apply_at(store, 8, stage_entry("half", half)).ok());
    CHECK_FALSE(apply_at(store, 9, commit_entry({part("b", writes)}, {50})).ok());
    CHECK_FALSE(apply_at(store, 9, commit_entry({part("a", "other")}, {50})).ok());
    CHECK_FALSE(apply_at(store, 9, commit_entry({part("half", half)}, {50})).ok());
    RowBuffer row;
    CHECK_FALSE(store.get("key", {100}, row).value());
    CHECK(has_part(store, "a"));
}

TEST_CASE("a large transaction that a crash has cut short is applied again to the same end") {
    MvccStore store(std::make_unique<MemoryStore>(std::make_shared<MemoryStoreImage>()));
    const std::string old = writes_of("key", "old");
    REQUIRE(apply_at(store, 1, stage_entry("old", old)).ok());
    REQUIRE(apply_at(store, 2, commit_entry({part("old", old)}, {40})).ok());
    WriteTransactionBuilder builder({});
    const std::size_t head = builder.size();
    builder.add(WriteEffect::kReplace, "key", "new");
    const std::string update = builder.take().substr(head);
    REQUIRE(apply_at(store, 3, stage_entry("a", update)).ok());
    // The second part is not there: the batch ends after the first has been written.
    CHECK_FALSE(apply_at(store, 4, commit_entry({part("a", update), part("b", "")}, {50})).ok());
    RowBuffer row;
    CHECK(store.latest("key", row).value().commit == Timestamp{50});
    REQUIRE(apply_at(store, 4, commit_entry({part("a", update)}, {50})).ok());
    CHECK(store.get("key", {49}, row).value());
    CHECK(row.view() == "old");
    CHECK(store.get("key", {50}, row).value());
    CHECK(row.view() == "new");
    auto history = store.engine().iterate(Family::kHistory, {}, {});
    std::size_t versions = 0;
    for (history->seek({}); history->valid(); history->next()) ++versions;
    CHECK(versions == 1);
}

TEST_CASE("a truncated commit of parts is rejected") {
    MvccStore store(std::make_unique<MemoryStore>(std::make_shared<MemoryStoreImage>()));
    const std::string entry = commit_entry({}, {50});
    for (std::size_t size = 0; size < entry.size(); ++size)
        CHECK_FALSE(apply_at(store, 1, std::string_view(entry).substr(0, size)).ok());
}

TEST_CASE("a commit finds the parts that are applied together with it") {
    MvccStore store(std::make_unique<MemoryStore>(std::make_shared<MemoryStoreImage>()));
    const std::string writes = writes_of("key", "row");
    const std::string stage = stage_entry("a", writes),
                      commit = commit_entry({part("a", writes)}, {50});
    const LogRecord entries[] = {{LogRecordKind::kEntry, 1, 1, 1, stage},
                                 {LogRecordKind::kEntry, 1, 2, 1, commit}};
    REQUIRE(StateMachine(1, store).apply(entries).ok());
    RowBuffer row;
    CHECK(store.get("key", {50}, row).value());
}

std::string entry_for_new_group(std::uint64_t group) {
    const std::string boundary = ShardMap::initial().front().end;
    return encode_entry(
        SetGroupPlacement{{}, {}, {{{{group + 1}, group, boundary, boundary}}, {}}});
}

TEST_CASE("a group that a shard map names first begins with the members of the map's group") {
    MvccStore store(std::make_unique<MemoryStore>(std::make_shared<MemoryStoreImage>()));
    StateMachine system(1, store);
    int told = 0;
    system.set_on_shard_map([&] { ++told; });
    const std::string members =
        encode_configuration({{1, RaftRole::kVoter}, {2, RaftRole::kSpare}});
    const std::string set_map = entry_for_new_group(2);
    const LogRecord entries[] = {{LogRecordKind::kConfiguration, 1, 1, 1, members},
                                 {LogRecordKind::kEntry, 1, 2, 1, set_map}};
    REQUIRE(system.apply(entries).ok());
    CHECK(told == 1);
    StateMachine group(2, store);
    REQUIRE(group.load().ok());
    CHECK(group.applied().index == 1);
    CHECK(group.applied().configuration == system.applied().configuration);
}

TEST_CASE("groups begin alike however many entries are applied at once") {
    const std::string first = entry_for_new_group(2);
    const std::string second = entry_for_new_group(3);
    const std::string members = encode_configuration({{1, RaftRole::kVoter}});
    const LogRecord entries[] = {{LogRecordKind::kConfiguration, 1, 1, 1, members},
                                 {LogRecordKind::kEntry, 1, 2, 1, first},
                                 {LogRecordKind::kEntry, 1, 3, 1, second}};
    std::vector<std::string> states;
    for (std::size_t at_once : {1, 3}) {
        MvccStore store(std::make_unique<MemoryStore>(std::make_shared<MemoryStoreImage>()));
        StateMachine system(1, store);
        for (std::size_t i = 0; i < 3; i += at_once)
            REQUIRE(system.apply(std::span(entries).subspan(i, at_once)).ok());
        std::string left, right;
        REQUIRE(store.get_state(state_names::applied(2), left).value());
        REQUIRE(store.get_state(state_names::applied(3), right).value());
        states.push_back(left + right);
    }
    CHECK(states[0] == states[1]);
}

TEST_CASE("shards are split where they are told to, and nowhere twice") {
    const std::string_view a("\x00\x01\x00\x00", 4), b("\x00\x02\x00\x00", 4);
    const ShardStart keys[] = {{{}, b, {}}, {{}, a, {}}, {{}, b, {}}};
    const std::vector<Shard> shards = place_shards(ShardMap::initial(), keys).value();
    REQUIRE(shards.size() == 4);
    CHECK(shards[1].end == a);
    CHECK(shards[2] == Shard{{4}, kSystemGroup, std::string(a), std::string(b)});
    CHECK(shards[3] == Shard{{3}, kSystemGroup, std::string(b), ""});
    const ShardStart catalog{{}, {"\x00\x00\x00\x05", 4}, {}};
    CHECK_FALSE(place_shards(shards, std::span(&catalog, 1)).ok());
    CHECK(shard_at(shards, "\x7f") == 3);
}

}  // namespace
}  // namespace aerolith
