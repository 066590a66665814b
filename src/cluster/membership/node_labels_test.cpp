#include "cluster/membership/node_labels.h"

#include <doctest/doctest.h>

#include "cluster/commands/list.h"
#include "cluster/state/state_machine.h"
#include "storage/memory_store.h"

namespace aerolith {

TEST_SUITE("node labels") {
    TEST_CASE("text is read, and printed in one way") {
        CHECK(to_string(parse_labels(" zone=a, region=eu ").value()) == "region=eu,zone=a");
        CHECK(parse_labels("").value().empty());
        CHECK(parse_labels("disk=").value() == NodeLabels{{"disk", ""}});
        for (const char* text : {"eu", "=eu", "Region=eu", "region=eu=a", "region=e u", "a=1,a=2",
                                 "region=eu,", ",region=eu"})
            CHECK_MESSAGE(!parse_labels(text).ok(), text);
        CHECK_FALSE(parse_labels("region=" + std::string(64, 'x')).ok());
    }

    TEST_CASE("a label without a value is one that a node does not have") {
        const NodeLabels node{{"region", "eu"}, {"zone", "a"}};
        CHECK(changed(node, {{"zone", ""}, {"disk", "ssd"}}) ==
              NodeLabels{{"region", "eu"}, {"disk", "ssd"}});
        CHECK(has_labels(node, {{"region", "eu"}}));
        CHECK(has_labels(node, {{"disk", ""}}));
        CHECK_FALSE(has_labels(node, {{"region", "eu"}, {"zone", "b"}}));
        CHECK_FALSE(has_labels({}, {{"region", "eu"}}));
    }

    TEST_CASE("they are part of the state") {
        MvccStore store(std::make_unique<MemoryStore>(std::make_shared<MemoryStoreImage>()));
        StateMachine machine(1, store);
        REQUIRE(machine.load().ok());
        auto apply = [&](RaftIndex index, const SetLabels& command) {
            const std::string data = encode_entry(command);
            const LogRecord entry{LogRecordKind::kEntry, 1, index, 1, data};
            REQUIRE(machine.apply({&entry, 1}).ok());
        };
        apply(1, {3, "region=eu"});
        apply(2, {5, "region=us"});
        apply(3, {3, ""});
        CHECK(read_labels(store).value() == LabelsOfNodes{{5, {{"region", "us"}}}});
    }

    TEST_CASE("bytes are what they were") {
        CHECK(encode_entry(SetLabels{3, "a=b"}) ==
              std::string("\x15\0\3\0\0\0\0\0\0\0\3\0\0\0a=b", 17));
    }
}

}  // namespace aerolith
