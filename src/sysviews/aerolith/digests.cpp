#include "cluster/digests/scrub.h"
#include "executor/rows/table_format.h"
#include "sysviews/aerolith/shown_keys.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"
#include "types/datetime/epoch.h"

namespace aerolith {
namespace {

/// Indexed by ScrubProgress::State.
constexpr std::string_view kScrubWords[] = {
    "never run", "reading files", "waiting for digests", "comparing rows", "done",
    "cancelled", "failed",        "incomplete"};

/// Sets the digest and whether it equals the quorum's. `agrees` stays NULL if no quorum agrees on a digest. Only
/// superusers see the digest, because it could be used to confirm a guess of the rows.
void set_digest(RowBuilder& row, SystemViewContext& context, const Digest& digest,
                const std::optional<Digest>& agreed) {
    if (context.session.roles().is_superuser()) row.set("digest", to_hex(bytes_of(digest)));
    if (agreed) row.set("agrees", digest == *agreed);
}

/// Combines the digests that `of_bucket` returns for the buckets of a shard. Returns `nullopt` if one is missing.
std::optional<Digest> combine_buckets(
    const DigestPlan& plan, ShardId shard,
    const std::function<std::optional<Digest>(std::size_t)>& of_bucket) {
    std::string all;
    for (std::size_t at = 0; at < plan.size(); ++at) {
        if (plan[at].shard != shard) continue;
        const Digest digest = of_bucket(at).value_or(kNotHere);
        if (digest == kNotHere) return std::nullopt;
        all.append(bytes_of(digest));
    }
    return digest_of(all);
}

}  // namespace

/// Lists each node's digest of each shard, as recorded in the replicated state.
Status produce_digests(SystemViewContext& context, RowBuilder& row) {
    NodeStorage& storage = context.session.storage();
    const DigestQuorum jury = storage.digests().jury();
    // NodeDigests::shards omits the rows of commit groups.
    const bool has_groups = storage.digests().has_groups();
    for (const DigestRound& round : TRY(stored_rounds(storage.store()))) {
        const std::vector<ShardId> shards = shards_of(round.plan);
        for (std::size_t at = 0; at < shards.size(); ++at) {
            const std::optional<Digest> agreed =
                has_groups
                    ? combine_buckets(round.plan, shards[at],
                                      [&](std::size_t i) { return round.agreed_bucket(jury, i); })
                    : round.agreed_shard(jury, at);
            for (const auto& [node, answer] : round.answers) {
                const auto of_bucket = [&buckets = answer.buckets](std::size_t i) {
                    return buckets[i];
                };
                const std::optional<Digest> digest =
                    has_groups ? combine_buckets(round.plan, shards[at], of_bucket)
                               : answer.shards[at];
                if (!digest) continue;
                row.set("index", round.index).set("shard_id", shards[at].value).set("node", node);
                set_digest(row, context, *digest, agreed);
                TRY(row.emit());
            }
        }
    }
    return {};
}

/// Lists the digests per key range. `bucket` numbers the ranges of a shard from 1, and `relation` is that of the
/// range's first key.
Status produce_digest_buckets(SystemViewContext& context, RowBuilder& row) {
    NodeStorage& storage = context.session.storage();
    const DigestQuorum jury = storage.digests().jury();
    const ShownKeys keys(context.session);
    for (const DigestRound& round : TRY(stored_rounds(storage.store()))) {
        int bucket = 0;
        for (std::size_t at = 0; at < round.plan.size(); ++at) {
            const DigestBucket& range = round.plan[at];
            const bool same_shard = at > 0 && round.plan[at - 1].shard == range.shard;
            bucket = same_shard ? bucket + 1 : 1;
            const std::optional<Digest> agreed = round.agreed_bucket(jury, at);
            for (const auto& [node, answer] : round.answers) {
                if (answer.buckets[at] == kNotHere) continue;
                row.set("index", round.index)
                    .set("shard_id", range.shard.value)
                    .set("bucket", bucket);
                keys.set_key(row, "start_key", range.start);
                keys.set_relation(row, range.start);
                row.set("node", node);
                set_digest(row, context, answer.buckets[at], agreed);
                TRY(row.emit());
            }
        }
    }
    return {};
}

/// Shows this node's running or most recent scrub.
Status produce_scrub_progress(SystemViewContext& context, RowBuilder& row) {
    const ScrubProgress progress = context.session.storage().scrub().progress();
    row.set("state", kScrubWords[static_cast<std::size_t>(progress.state)]);
    row.set_time("started", progress.started_micros).set_time("finished", progress.finished_micros);
    row.set("files", progress.files)
        .set("files_checked", progress.files_checked)
        .set("bytes", progress.bytes)
        .set("bytes_checked", progress.bytes_checked);
    if (progress.index != 0) row.set("index", progress.index);
    row.set("buckets", progress.buckets)
        .set("buckets_checked", progress.buckets_checked)
        .set("rows_checked", progress.rows_checked)
        .set("differences", progress.differences);
    // The message may quote keys.
    if (!progress.failure.message.empty() && context.session.roles().is_superuser())
        row.set("message", progress.failure.message);
    return row.emit();
}

}  // namespace aerolith
