#include "cluster/membership/node_admin_state.h"

#include <doctest/doctest.h>

#include "cluster/commands/list.h"
#include "cluster/state/state_machine.h"
#include "storage/memory_store.h"

namespace aerolith {

TEST_SUITE("node standing") {
    TEST_CASE("changes are of one thing each") {
        const NodeAdminState both{true, true};
        CHECK(changed({}, AdminStateChange::kDrain) == NodeAdminState{true, false});
        CHECK(changed({}, AdminStateChange::kQuarantine) == NodeAdminState{false, true});
        CHECK(changed(both, AdminStateChange::kResume) == NodeAdminState{false, true});
        CHECK(changed(both, AdminStateChange::kEndQuarantine) == NodeAdminState{true, false});
        for (int flags = 0; flags < 4; ++flags)
            CHECK(encode_admin_state(decode_admin_state(static_cast<std::uint8_t>(flags))) ==
                  flags);
    }

    TEST_CASE("the last word counts, and is kept also when it says nothing") {
        MvccStore store(std::make_unique<MemoryStore>(std::make_shared<MemoryStoreImage>()));
        StateMachine machine(1, store);
        REQUIRE(machine.load().ok());
        auto apply = [&](RaftIndex index, const SetAdminState& command) {
            const std::string data = encode_entry(command);
            const LogRecord entry{LogRecordKind::kEntry, 1, index, 1, data};
            REQUIRE(machine.apply({&entry, 1}).ok());
        };
        apply(1, {3, {true, false}});
        apply(2, {5, {false, true}});
        apply(3, {3, {}});
        const NodeAdminStates standings = read_admin_states(store).value();
        CHECK(standings == NodeAdminStates{{5, {false, true}}});
        std::string value;
        CHECK(store.get_state(state_names::standing(3), value).value());
    }

    TEST_CASE("bytes are what they were") {
        const std::string entry = encode_entry(SetAdminState{3, {false, true}});
        CHECK(entry == std::string("\x10\0\3\0\0\0\0\0\0\0\2", 11));
    }
}

}  // namespace aerolith
