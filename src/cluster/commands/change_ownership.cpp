#include "cluster/commands/change_ownership.h"

#include "storage/encoding/fields.h"
#include "storage/mvcc/clone_store.h"

namespace aerolith {

/// Returns whether the store has exactly the given newest versions, as a member of the former owner usually does.
static Result<bool> has_same_rows(MvccStore& store, const SpanVersions& wanted) {
    auto next = wanted.versions.begin();
    const auto has_next = [&] {
        while (next != wanted.versions.end() && next->is_history) ++next;
        return next != wanted.versions.end();
    };
    for (const KeySpan& span : wanted.keys) {
        // A share between two groups would have to be copied all at once when the node leaves that of the source.
        if (!store.clones().shares().overlapping(span, 1).empty()) return false;
        const auto rows = store.engine().iterate(Family::kRows, span.start, span.end);
        for (rows->seek(span.start); rows->valid(); rows->next(), ++next)
            if (!has_next() || rows->key() != next->key || rows->value() != next->stored)
                return false;
        TRY(rows->status());
    }
    return !has_next();
}

Result<std::optional<std::vector<SpanVersions::Version>>> SpanVersions::read_chunks(
    MvccStore& store, std::uint64_t group, std::size_t max_bytes) const {
    std::optional<std::vector<Version>> result;
    const std::string prefix = state_names::group_record(group, chunk_prefix);
    std::string encoded, chunk;
    for (const std::string& name : chunks) {
        if (!TRY(store.get_state(prefix + name, chunk)) ||
            chunk.size() > max_bytes - encoded.size())
            return result;
        encoded += chunk;
    }
    if (auto decoded = decode_fields<std::vector<Version>>(encoded); decoded.ok())
        result = std::move(*decoded);
    return result;
}

/// Returns the versions that earlier entries have logged in chunks, and erases the chunks.
static Result<SpanVersions> take_staged_versions(const SpanVersions& staged,
                                                 ApplyContext& context) {
    auto versions = TRY(staged.read_chunks(context.batch().store(), context.group()));
    if (!versions)
        return error(SqlState::kDataCorrupted,
                     "cannot apply entry {} of commit group {}: the adopted rows are missing",
                     context.index(), context.group());
    context.erase_states(state_names::group_record(context.group(), staged.chunk_prefix));
    return SpanVersions{staged.keys, std::move(*versions)};
}

Status ChangeOwnership::apply(ApplyContext& context) const {
    if (!adopted.chunks.empty()) {
        SpanVersions rows = TRY(take_staged_versions(adopted, context));
        return ChangeOwnership{next, std::move(rows), erased}.apply(context);
    }
    const std::uint64_t group = context.group();
    ApplyBatch& batch = context.batch();
    SpanSet replaced, dropped;
    replaced.add_all(adopted.keys);
    replaced.remove(TRY(keys_of_later_owners(batch.store(), group, next)));
    dropped.add_all(erased);
    if (!dropped.empty()) dropped.remove(TRY(keys_held_by_others(batch.store(), group)));
    for (const KeySpan& span : adopted.keys) dropped.remove(span);
    for (const KeySpan& span : dropped) batch.drop_span(span);
    // A second copy would count towards the size of the shard until it is compacted, and cause further splits.
    const bool keeps_rows = !replaced.empty() && TRY(has_same_rows(batch.store(), adopted));
    for (const KeySpan& span : replaced) {
        if (keeps_rows)
            batch.drop_history(span);
        else
            batch.drop_span(span);
    }
    for (const auto& [is_history, key, stored] : adopted.versions)
        if (replaced.contains(key) && (is_history || !keeps_rows))
            TRY(batch.copy_version(is_history ? Family::kHistory : Family::kRows, key, stored));
    context.committed(next.adopted_at);
    context.put_state(state_names::group_record(group, GroupOwnership::kRecord),
                      encode_fields(next));
    batch.put_cached_state(state_names::group_record(group, HandoverClock::kRecord),
                           encode_fields(HandoverClock{next.clock.counts, context.index()}));
    return {};
}

}  // namespace aerolith
