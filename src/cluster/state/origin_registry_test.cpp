#include "cluster/state/origin_registry.h"

#include <doctest/doctest.h>

#include "cluster/commands/list.h"
#include "cluster/state/state_machine.h"
#include "storage/memory_store.h"
#include "storage/mvcc/mvcc_store.h"

namespace aerolith {
namespace {

TEST_CASE("origins: a node learns from an installed snapshot that its locks are no longer valid") {
    MvccStore store(std::make_unique<MemoryStore>(std::make_shared<MemoryStoreImage>()));
    StateMachine source(kSystemGroup, store), lagging(kSystemGroup, store);
    OriginRegistry origins(2);
    lagging.set_origins(&origins);
    AppliedState first;
    first.configuration.emplace_back().id = 1;  // a state without members has no term
    REQUIRE(source.adopt(first).ok());
    RaftIndex index = 0;
    const auto drop_and_install = [&](RaftNode node, RaftTerm term) {
        const std::string entry = encode_entry(DropLocks{node});
        const LogRecord record{LogRecordKind::kEntry, kSystemGroup, ++index, term, entry};
        source.apply_or_stop({&record, 1});
        REQUIRE(lagging.load().ok());
    };
    drop_and_install(3, 1);
    CHECK(origins.drops() == 0);
    drop_and_install(2, 1);
    CHECK(origins.drops() == 1);
    drop_and_install(3, 2);
    CHECK(origins.drops() == 1);
    CHECK_FALSE(origins.had_commits_between(1, 2));
    drop_and_install(3, 4);
    CHECK(origins.had_commits_between(2, 4));
}

}  // namespace
}  // namespace aerolith
