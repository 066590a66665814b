#include "txn/system_leader/part_splitter.h"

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

TEST_CASE("parts: whatever the pieces, the writes stay whole and in order") {
    WriteTransactionBuilder builder({});
    const std::size_t head = builder.size();
    std::vector<std::string> keys;
    for (std::uint32_t index : {20000u, 30000u}) {
        for (char last = 'a'; last <= 'z'; ++last) {
            keys.push_back(key_of(index, last));
            builder.add(last % 5 == 0 ? WriteEffect::kDelete : WriteEffect::kReplace, keys.back(),
                        std::string(last == 'm' ? 200 : 7, last));
        }
    }
    const std::string writes = builder.take().substr(head);
    for (std::size_t piece = 1; piece < writes.size(); piece += piece < 60 ? 1 : 97) {
        PartSplitter cutter(50);
        std::string cut;
        std::vector<std::string> seen;
        for (std::size_t at = 0; at < writes.size(); at += piece) {
            auto parts = cutter.cut(writes.substr(at, piece),
                                    [&](std::string_view key) { seen.emplace_back(key); });
            REQUIRE(parts.ok());
            for (const std::string& part : *parts) {
                CHECK(part.size() <= 50);
                cut += part;
            }
        }
        CHECK(cutter.is_at_end());
        CHECK(seen == keys);
        CHECK(cut == writes);
    }
    const auto ignore = [](std::string_view) {};
    PartSplitter cutter(50);
    REQUIRE(cutter.cut(writes.substr(0, writes.size() - 1), ignore).ok());
    CHECK_FALSE(cutter.is_at_end());
    CHECK_FALSE(PartSplitter(50).cut("\x7f damaged", ignore).ok());
}

}  // namespace
}  // namespace aerolith
