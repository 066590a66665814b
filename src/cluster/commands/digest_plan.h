#pragma once

#include <functional>
#include <map>
#include <vector>

#include "cluster/raft/raft_types.h"
#include "cluster/shards/shard_map.h"
#include "security/digest.h"
#include "security/ed25519.h"
#include "storage/timestamp.h"

namespace aerolith {

class MvccStore;

/// A key range that gets its own digest. It extends to the start of the next bucket. The buckets of a shard are
/// consecutive.
struct DigestBucket {
    ShardId shard;
    std::string start;
    bool operator==(const DigestBucket&) const = default;
    void fields(auto& archive) { archive(shard, start); }
};
/// Buckets that cover all keys, in key order. The first bucket starts at "".
using DigestPlan = std::vector<DigestBucket>;

/// Divides each shard into a limited number of key ranges (buckets) of about `bucket_bytes`, each of which gets its own
/// row digest.
Result<DigestPlan> plan_digests(const std::vector<Shard>& shards, MvccStore& store,
                                std::uint64_t bucket_bytes);

/// Whether the rows of a DigestBucket are stored on all nodes, on some including this one, or only on others.
enum class BucketPlace { kEverywhere, kHere, kElsewhere };
/// The digest that a node reports for a DigestBucket whose rows it does not store.
inline constexpr Digest kNotHere{};

/// Encodes a plan as count(u32) { shard(u64) start(u32 size, bytes) }*.
std::string encode_plan(const DigestPlan& plan);
/// Decodes a plan. Safe for untrusted input.
Result<DigestPlan> decode_plan(std::string_view bytes);
/// Returns the shards of a plan, in plan order.
std::vector<ShardId> shards_of(const DigestPlan& plan);

/// One node's signed digests of its rows as of a TakeDigests entry in the system group's log. There is one SetHash
/// checksum for each shard and each bucket of the plan (digest_scan.h). A shard's digest covers only the rows that all
/// nodes store.
struct NodeDigests {
    RaftIndex index = 0;  ///< log index of the TakeDigests entry
    RaftNode node = 0;
    Timestamp commit;  ///< the newest commit timestamp as of `index`
    std::uint64_t rows = 0;
    std::vector<Digest> shards;
    std::vector<Digest> buckets;
    Ed25519Signature signature{};  ///< all zeros on a standalone node
    bool operator==(const NodeDigests&) const = default;
};

/// Encodes the digests as index(u64) node(u64) commit(u64) rows(u64) shard_count(u32) digest(32 bytes)*
/// bucket_count(u32) digest(32 bytes)* signature(64 bytes).
std::string encode_digests(const NodeDigests& digests);
/// Decodes the digests. Safe for untrusted input; does not verify the signature.
Result<NodeDigests> decode_digests(std::string_view bytes);
/// Returns the bytes that the signature covers, which include the cluster name.
std::string signed_digests(std::string_view cluster, const NodeDigests& digests);

}  // namespace aerolith
