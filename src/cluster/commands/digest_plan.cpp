#include "cluster/commands/digest_plan.h"

#include <algorithm>

#include "common/bytes.h"
#include "storage/encoding/fields.h"
#include "storage/mvcc/mvcc_store.h"

namespace aerolith {

namespace {

constexpr std::uint64_t kMaxBuckets = 16;  // per shard
constexpr std::size_t kManyShards = 256;
/// Beyond this, neighbouring shards of a group share a bucket, which has the id of the first.
constexpr std::size_t kMaxSeparateShards = 4096;

void put_all(ByteWriter& writer, const std::vector<Digest>& digests) {
    writer.put(static_cast<std::uint32_t>(digests.size()));
    for (const Digest& digest : digests) writer.bytes().append(bytes_of(digest));
}

Result<std::vector<Digest>> read_all(ByteReader& reader) {
    const auto count = TRY(reader.get<std::uint32_t>());
    if (reader.rest().size() / sizeof(Digest) < count)
        return Error(SqlState::kDataCorrupted, "stored record is truncated");
    std::vector<Digest> digests(count);
    for (Digest& digest : digests) digest = TRY(reader.get<Digest>());
    return digests;
}

void put_unsigned(ByteWriter& writer, const NodeDigests& digests) {
    writer.put(digests.index).put(digests.node).put(digests.commit.value).put(digests.rows);
    put_all(writer, digests.shards);
    put_all(writer, digests.buckets);
}

}  // namespace

Result<DigestPlan> plan_digests(const std::vector<Shard>& shards, MvccStore& store,
                                std::uint64_t bucket_bytes) {
    DigestPlan plan;
    const std::size_t per_bucket = (shards.size() - 1) / kMaxSeparateShards + 1;
    for (std::size_t i = 0; i < shards.size(); ++i) {
        const Shard& shard = shards[i];
        if (has_no_keys(shard)) continue;
        if (i % per_bucket != 0 && shards[i - 1].group == shard.group &&
            !has_no_keys(shards[i - 1]))
            continue;
        const KeySpan span = rows_of(shard);
        const std::uint64_t bytes =
            store.engine().approximate_bytes(Family::kRows, span.start, span.end);
        const std::uint64_t most = shards.size() > kManyShards ? 1 : kMaxBuckets;
        const std::uint64_t parts = std::clamp<std::uint64_t>(bytes / bucket_bytes + 1, 1, most);
        std::vector<KeySpan> spans{span};
        if (parts > 1) spans = TRY(store.divide(span, parts));
        for (KeySpan& bucket : spans) plan.push_back({shard.id, std::move(bucket.start)});
    }
    return plan;
}

std::string encode_plan(const DigestPlan& plan) {
    return encode_fields(plan);
}

Result<DigestPlan> decode_plan(std::string_view bytes) {
    ByteReader reader(bytes);
    DigestPlan plan;
    for (auto left = TRY(reader.get<std::uint32_t>()); left > 0; --left) {
        DigestBucket bucket;
        bucket.shard = {TRY(reader.get<std::uint64_t>())};
        bucket.start = TRY(reader.get_string());
        if (plan.empty() ? !bucket.start.empty() : bucket.start <= plan.back().start)
            return Error(SqlState::kDataCorrupted,
                         "stored digest plan is corrupt: its key ranges are out of order");
        plan.push_back(std::move(bucket));
    }
    return plan;
}

std::vector<ShardId> shards_of(const DigestPlan& plan) {
    std::vector<ShardId> shards;
    for (const DigestBucket& bucket : plan) {
        if (shards.empty() || shards.back() != bucket.shard) shards.push_back(bucket.shard);
    }
    return shards;
}

std::string encode_digests(const NodeDigests& digests) {
    ByteWriter writer;
    put_unsigned(writer, digests);
    writer.bytes().append(reinterpret_cast<const char*>(digests.signature.data()),
                          digests.signature.size());
    return writer.take();
}

Result<NodeDigests> decode_digests(std::string_view bytes) {
    ByteReader reader(bytes);
    NodeDigests digests;
    digests.index = TRY(reader.get<std::uint64_t>());
    digests.node = TRY(reader.get<std::uint64_t>());
    digests.commit = {TRY(reader.get<std::uint64_t>())};
    digests.rows = TRY(reader.get<std::uint64_t>());
    digests.shards = TRY(read_all(reader));
    digests.buckets = TRY(read_all(reader));
    digests.signature = TRY(reader.get<Ed25519Signature>());
    return digests;
}

std::string signed_digests(std::string_view cluster, const NodeDigests& digests) {
    ByteWriter writer;
    writer.put(std::string_view("aerolith digests")).put(cluster);
    put_unsigned(writer, digests);
    return writer.take();
}

}  // namespace aerolith
