#include <doctest/doctest.h>

#include "cluster/commands/list.h"
#include "cluster/shards/shard_map.h"
#include "cluster/state/origin_registry.h"
#include "security/digest.h"
#include "storage/memory_store.h"

namespace aerolith {
namespace {

/// A batch of group 1 over an empty store.
struct EmptyBatch {
    MvccStore store{std::make_unique<MemoryStore>(std::make_shared<MemoryStoreImage>())};
    ApplyBatch batch{store, false};
    ApplyContext context{1, batch};
};

TEST_CASE("entry bytes are what they were") {
    WriteTransactionBuilder builder({7});
    builder.add(WriteEffect::kInsertNew, "k", "row");
    builder.add(WriteEffect::kDelete, "gone", {});
    builder.add(WriteEffect::kReplaceKeepingKeys, "k", "r");
    std::string entry = builder.take();
    WriteTransactionBuilder::set_timestamp(entry, {0x0102});
    CHECK(to_hex(entry) ==
          "0100"
          "0201000000000000"
          "01000000"
          "07000000"
          "00"
          "01000000"
          "6b"
          "03000000"
          "726f77"
          "02"
          "04000000"
          "676f6e65"
          "04"
          "01000000"
          "6b"
          "01000000"
          "72");
    CHECK(to_hex(encode_entry(TimestampAdvance{{5}})) ==
          "0200"
          "0500000000000000");
    const SequenceAdvance advance{.oid = 9, .generation = 1, .last_value = -2, .is_called = true};
    CHECK(to_hex(encode_entry(advance)) ==
          "0300"
          "09000000"
          "0100000000000000"
          "feffffffffffffff"
          "01");
    const DropIndex drop{.dropped_at = {3}, .index_id = 4};
    CHECK(to_hex(encode_entry(drop)) ==
          "0500"
          "0300000000000000"
          "04000000");
    CHECK(to_hex(encode_entry(OriginatedCommand{{2, 3}, encode_entry(TimestampAdvance{{5}})})) ==
          "0700"
          "0200000000000000"
          "0300000000000000"
          "0200"
          "0500000000000000");
}

TEST_CASE_FIXTURE(EmptyBatch,
                  "an entry with an origin has the effects of the inner one and tells who asked") {
    WriteTransactionBuilder builder({});
    builder.add(WriteEffect::kInsertNew, "key", "row");
    std::string entry = builder.take();
    WriteTransactionBuilder::set_timestamp(entry, {9});
    CHECK(apply_entry(encode_entry(OriginatedCommand{{2, 3}, entry}), context).ok());
    CHECK(context.last_commit() == Timestamp{9});
    REQUIRE(context.origins().size() == 1);
    CHECK(context.origins()[0].origin == Origin{2, 3});
    std::string nested = encode_entry(OriginatedCommand{{2, 3}, entry});
    CHECK_FALSE(apply_entry(encode_entry(OriginatedCommand{{2, 3}, nested}), context).ok());
    CHECK_FALSE(apply_entry(encode_entry(OriginatedCommand{{2, 3}, ""}), context).ok());

    OriginRegistry registry(2);
    OriginRegistry::OutcomePtr mine = registry.expect(3), other = registry.expect(4);
    registry.applied(context.origins());
    CHECK(mine->applied.is_set());
    CHECK_FALSE(other->applied.is_set());
}

TEST_CASE_FIXTURE(EmptyBatch, "a record in a journal gets the commit timestamp as its key") {
    WriteTransactionBuilder builder({});
    builder.add(WriteEffect::kInsertNew, unstamped_journal_key(1, JournalKind::kNotifications),
                "hi");
    std::string entry = builder.take();
    WriteTransactionBuilder::set_timestamp(entry, {9});
    REQUIRE(apply_entry(entry, context).ok());
    CHECK(context.has_notifications());
    REQUIRE(batch.commit().ok());
    RowBuffer row;
    REQUIRE(store.get(journal_key(1, JournalKind::kNotifications, {9}), {9}, row).value());
    CHECK(row.view() == "hi");
}

TEST_CASE("the keys of a transaction's entry are found whatever it does to them") {
    WriteTransactionBuilder builder({7});
    std::vector<std::string> keys, found;
    for (WriteEffect effect : {WriteEffect::kInsertNew, WriteEffect::kReplace, WriteEffect::kDelete,
                               WriteEffect::kMove, WriteEffect::kReplaceKeepingKeys}) {
        keys.push_back(fmt::format("key {}", static_cast<int>(effect)));
        builder.add(effect, keys.back(), "row");
    }
    const std::string entry = builder.take();
    CHECK(for_each_key(entry, [&](std::string_view key) { found.emplace_back(key); }).ok());
    CHECK(found == keys);
    CHECK_FALSE(for_each_key(entry.substr(0, entry.size() - 1), [](std::string_view) {}).ok());
    CHECK_FALSE(for_each_key(encode_entry(TimestampAdvance{{5}}), [](std::string_view) {}).ok());
}

TEST_CASE_FIXTURE(EmptyBatch, "damaged and unknown entries are refused") {
    WriteTransactionBuilder builder({});
    builder.add(WriteEffect::kInsertNew, "key", "row");
    std::string entry = builder.take();
    CHECK(apply_entry(entry, context).ok());
    for (std::size_t size = 0; size < entry.size(); ++size) {
        if (size == 14) continue;  // a transaction without writes
        CHECK_FALSE(apply_entry(std::string_view(entry).substr(0, size), context).ok());
    }
    CHECK(apply_entry(std::string("\xFF\x00", 2), context).error().message() ==
          "log entry has unknown command id 255");
    entry[WriteTransactionBuilder::kEmptyBytes] = 6;
    CHECK(apply_entry(entry, context).error().message() ==
          "log entry has a write of an unknown type");
}

TEST_CASE("the shard map finds the shard of a key") {
    const ShardMap map(ShardMap::initial());
    const std::string catalog("\x00\x00\x00\x05", 4), table("\x00\x01\x00\x00", 4);
    CHECK(map.shard_of(catalog).id == kSystemShard);
    CHECK(map.shard_of(table).id == ShardId{2});
}

}  // namespace
}  // namespace aerolith
