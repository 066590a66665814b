#include "cluster/shards/stored_shard_map.h"

#include <doctest/doctest.h>

#include "cluster/commands/set_group_placement.h"
#include "cluster/shards/shard_layout.h"
#include "cluster/state/state_machine.h"
#include "runtime/random.h"
#include "storage/memory_store.h"

namespace aerolith {
namespace {

struct LoggedShardMap {
    MvccStore store{std::make_unique<MemoryStore>(std::make_shared<MemoryStoreImage>())};
    StateMachine machine{kSystemGroup, store};
    std::vector<Shard> shards = ShardMap::initial();

    static std::string key(std::uint64_t number) {
        std::string bytes = keys_of_index(kFirstUserIndexId).start;
        append_big(bytes, number);
        return bytes;
    }
    /// Returns the size of the log entry.
    std::size_t replace(std::vector<Shard> next) {
        const std::string entry =
            encode_entry(SetGroupPlacement{{}, {}, ShardMapChange::between(shards, next)});
        const LogRecord record{LogRecordKind::kEntry, kSystemGroup, machine.applied().index + 1, 1,
                               entry};
        REQUIRE(machine.apply({&record, 1}).ok());
        shards = std::move(next);
        return entry.size();
    }
    std::size_t change(ShardStart::Group how, const std::vector<std::string>& keys) {
        std::vector<ShardStart> starts;
        for (const std::string& each : keys) starts.push_back({how, each, {}});
        return replace(place_shards(shards, starts).value());
    }
};

TEST_CASE_FIXTURE(LoggedShardMap, "shard map: readers agree, however many changes they miss") {
    SeededRandom random(1);
    StoredShardMap readers[3];
    for (int step = 0; step < 300; ++step) {
        change(random.below(3) == 0 ? ShardStart::Group::kNone : ShardStart::Group::kNew,
               {key(random.below(40)), key(random.below(40))});
        for (std::uint64_t i = 0; i < std::size(readers); ++i) {
            if (random.below(1 + 2 * i) != 0) continue;
            REQUIRE(readers[i].refresh(store).ok());
            REQUIRE(readers[i].shards() == shards);
        }
    }
}

TEST_CASE_FIXTURE(LoggedShardMap,
                  "shard map: a split logs the same bytes among any number of shards") {
    change(ShardStart::Group::kNew, {key(0), key(2)});
    const std::size_t among_few = change(ShardStart::Group::kNew, {key(1)});
    std::vector<std::string> keys;
    for (std::uint64_t i = 2; i < 10'000; ++i) keys.push_back(key(2 * i));
    change(ShardStart::Group::kNew, keys);
    CHECK(change(ShardStart::Group::kNew, {key(5001)}) == among_few);
}

TEST_CASE_FIXTURE(LoggedShardMap, "shard map: a gap between stored shards is reported") {
    std::vector<Shard> with_gap = shards;
    with_gap[1].start = "x";
    replace(with_gap);
    CHECK(StoredShardMap().refresh(store).error().state() == SqlState::kDataCorrupted);
}

}  // namespace
}  // namespace aerolith
