#include "txn/leader/part_stager.h"

#include <doctest/doctest.h>

#include "cluster/commands/write_transaction.h"
#include "common/bytes.h"

namespace aerolith {
namespace {

struct GroupsAsked final : PartLogs {
    Result<std::vector<std::uint64_t>> stage(const std::vector<Part>& parts, bool,
                                             const std::function<bool()>&) override {
        for (const Part& part : parts) groups.push_back(part.group);
        return std::vector<std::uint64_t>(parts.size(), 1);
    }
    std::vector<PendingPart> remote_pending_parts(std::uint64_t) override { return {}; }
    std::vector<std::uint64_t> groups;
};

std::string key_of(std::uint32_t index) {
    std::string key;
    append_big(key, index);
    return key;
}

/// Writes so much to each of two groups.
std::string transaction(std::size_t bytes) {
    WriteTransactionBuilder builder({});
    for (std::uint32_t index : {20000u, 30000u})
        builder.add(WriteEffect::kReplace, key_of(index), std::string(bytes, 'x'));
    return builder.take();
}

TEST_CASE("parts: a small transaction is in its commit record, whatever groups it writes to") {
    const ShardMap map({{{1}, 1, "", key_of(20000)},
                        {{2}, 5, key_of(20000), key_of(30000)},
                        {{3}, 6, key_of(30000), ""}});
    const PartSizes sizes;
    bool nodes_lack_rows = false;
    GroupsAsked logs;
    PartStager stager(1, map, &logs, sizes, [&] { return nodes_lack_rows; });
    const auto finish = [&](const std::string& entry) {
        logs.groups.clear();
        PartStager::Staged staged(stager, 1);
        return stager.finish(staged, entry, true, [] { return true; }).value();
    };
    const std::vector<std::uint64_t> both{5, 6};

    const std::string small = transaction(sizes.record_to_all / 4);
    const std::string medium = transaction(sizes.record / 4);
    const std::string large = transaction(sizes.record);
    CHECK(finish(small) == small);
    CHECK(finish(medium) == medium);
    CHECK(logs.groups.empty());
    CHECK(referenced_parts(finish(large)).value().size() == 2);
    CHECK(logs.groups == both);

    nodes_lack_rows = true;
    CHECK(finish(small) == small);
    CHECK(referenced_parts(finish(medium)).value().size() == 2);
    CHECK(logs.groups == both);
}

}  // namespace
}  // namespace aerolith
