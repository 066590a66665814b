#include "cluster/snapshots/system_copy.h"

#include <doctest/doctest.h>

#include "cluster/shards/shard_map.h"
#include "cluster/state/applied_state.h"
#include "cluster/state/state_names.h"
#include "runtime/clock.h"
#include "storage/memory_store.h"

namespace aerolith {
namespace {

std::unique_ptr<MvccStore> store_at(RaftIndex applied) {
    auto store = std::make_unique<MvccStore>(
        std::make_unique<MemoryStore>(std::make_shared<MemoryStoreImage>()));
    AppliedState state;
    state.index = applied;
    auto batch = store->engine().new_batch();
    batch->put(Family::kState, state_names::applied(kSystemGroup), encode_applied(state));
    REQUIRE(store->engine().write(*batch).ok());
    return store;
}

/// Whether the store has taken over the other's state.
bool takes_over(MvccStore& store, MvccStore& other, RaftIndex least) {
    SnapshotExports exports(system_clock());
    FetchState fetch = [&](RaftNode, const std::string& request, auto done) {
        const Result<std::string> chunk = exports.serve(
            std::string_view(request).substr(1 + sizeof kSystemGroup),
            [&](const MinAppliedIndexes&) { return std::make_unique<SnapshotExport>(other); });
        done(std::string(sizeof(Timestamp), '\0') + *chunk);
    };
    bool has_resumed = false;
    SystemCopy copy(store, {[] {}, [least] { return least; }, [&] { has_resumed = true; }});
    SnapshotInstaller installer(kSystemGroup, copy,
                                std::make_unique<TrustingStream>(kSystemGroup, fetch));
    REQUIRE(installer.start({2}, 0).ok());
    while (installer.is_running()) (void)installer.step();
    return has_resumed;
}

TEST_CASE("a node remembers how far it was while it takes over a state") {
    const auto store = store_at(40), behind = store_at(30), ahead = store_at(50);
    CHECK(applied_before_install(*store).value() == 40);
    for (int attempt = 0; attempt < 2; ++attempt) {
        CHECK_FALSE(takes_over(*store, *behind, 40));
        CHECK(is_installing_snapshot(*store).value());
        CHECK(applied_before_install(*store).value() == 40);
    }
    CHECK(takes_over(*store, *ahead, 40));
    CHECK_FALSE(is_installing_snapshot(*store).value());
    CHECK(applied_before_install(*store).value() == 50);
}

}  // namespace
}  // namespace aerolith
