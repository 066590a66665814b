#include "txn/leader/part_splitter.h"

#include <doctest/doctest.h>

#include <map>

#include "cluster/commands/write_transaction.h"
#include "common/bytes.h"

namespace aerolith {
namespace {

std::string key_of(std::uint32_t index, char last) {
    std::string key;
    append_big(key, index);
    return key + last;
}

TEST_CASE("parts: whatever the pieces, each group gets its writes whole and in order") {
    const std::vector<Shard> shards = {{{1}, 1, "", key_of(20000, 'k')},
                                       {{2}, 5, key_of(20000, 'k'), key_of(30000, 'a')},
                                       {{3}, 6, key_of(30000, 'a'), ""}};
    WriteTransactionBuilder builder({});
    const std::size_t head = builder.size();
    std::map<std::uint64_t, std::string> expected;
    std::vector<std::string> keys;
    for (std::uint32_t index : {20000u, 30000u}) {
        for (char last = 'a'; last <= 'z'; ++last) {
            keys.push_back(key_of(index, last));
            const std::size_t before = builder.size();
            builder.add(last % 5 == 0 ? WriteEffect::kDelete : WriteEffect::kReplace, keys.back(),
                        std::string(last == 'm' ? 200 : 7, last));
            const std::string all = WriteTransactionBuilder(builder).take();
            expected[shards[shard_at(shards, keys.back())].group] += all.substr(before);
        }
    }
    const std::string writes = builder.take().substr(head);
    for (std::size_t piece = 1; piece < writes.size(); piece += piece < 60 ? 1 : 97) {
        PartSplitter cutter(50);
        std::map<std::uint64_t, std::string> cut;
        std::vector<std::string> seen;
        for (std::size_t at = 0; at < writes.size(); at += piece) {
            auto parts = cutter.cut(writes.substr(at, piece), shards,
                                    [&](std::string_view key, const Shard& shard) {
                                        CHECK(&shard == &shards[shard_at(shards, key)]);
                                        seen.emplace_back(key);
                                    });
            REQUIRE(parts.ok());
            for (const PartSplitter::Part& part : *parts) {
                CHECK(part.writes.size() <= 50);
                cut[part.group] += part.writes;
            }
        }
        CHECK(cutter.is_at_end());
        CHECK(seen == keys);
        CHECK(cut == expected);
    }
    const auto ignore = [](std::string_view, const Shard&) {};
    PartSplitter cutter(50);
    REQUIRE(cutter.cut(writes.substr(0, writes.size() - 1), shards, ignore).ok());
    CHECK_FALSE(cutter.is_at_end());
    CHECK_FALSE(PartSplitter(50).cut("\x7f damaged", shards, ignore).ok());
}

}  // namespace
}  // namespace aerolith
