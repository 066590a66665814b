#include "txn/groups/staged_writes.h"

#include "cluster/commands/write_transaction.h"
#include "cluster/state/checked_share.h"
#include "storage/cache/index_summary.h"

namespace aerolith {

Result<std::shared_ptr<StagedPart>> StagedPart::describe(const StageWrites& request,
                                                         const SpanSet& owned) {
    std::optional<SpanSet> spans = TRY(spans_of_writes(request.writes, owned));
    if (!spans) return std::shared_ptr<StagedPart>();
    StagedPart part{request.transaction, request.number, LoggedWrites::hash(request.writes),
                    std::move(*spans)};
    return std::make_shared<StagedPart>(std::move(part));
}

GroupCommit StagedPart::store(std::string_view writes) const {
    const std::string name = encode_group_fields(transaction, number);
    GroupCommit entry;
    entry.records.push_back({kWritesRecord + name, encode_group_fields(writes)});
    entry.records.push_back({kHeadRecord + name, encode_group_fields(*this)});
    return entry;
}

void StagedPart::erase_in(GroupCommit& entry) const {
    for (const char* kind : {kWritesRecord, kHeadRecord})
        entry.records.push_back({kind + encode_group_fields(transaction, number), {}});
}

Status StagedWrites::load(MvccStore& store, GroupId group) {
    const std::string prefix = state_names::group_record(group, StagedPart::kHeadRecord);
    const auto records = store.iterate_state(prefix);
    for (records->seek(prefix); records->valid(); records->next()) {
        StagedPart part = TRY(decode_group_fields<StagedPart>(records->value()));
        part.is_logged = true;
        add(std::make_shared<StagedPart>(std::move(part)));
    }
    return records->status();
}

std::shared_ptr<StagedPart> StagedWrites::find(GlobalTransactionId id, std::uint32_t number) const {
    const auto parts = parts_.find(id);
    if (parts == parts_.end()) return nullptr;
    const auto part = parts->second.find(number);
    return part == parts->second.end() ? nullptr : part->second;
}

void StagedWrites::remove(const StagedPart& part) {
    const auto parts = parts_.find(part.transaction);
    DEBUG_ASSERT(parts != parts_.end() && parts->second.contains(part.number));
    parts->second.erase(part.number);
    if (parts->second.empty()) parts_.erase(parts);
}

StagedWrites::Parts StagedWrites::take(GlobalTransactionId id) {
    auto parts = parts_.extract(id);
    return parts ? std::move(parts.mapped()) : Parts();
}

bool StagedWrites::collect_spans(GlobalTransactionId id, std::span<const std::uint32_t> numbers,
                                 SpanSet& spans) const {
    bool has_all = true;
    for (const std::uint32_t number : numbers) {
        const std::shared_ptr<StagedPart> part = find(id, number);
        if (!part || !part->is_logged) {
            has_all = false;
            continue;
        }
        for (const KeySpan& span : part->spans) spans.add(span);
    }
    return has_all;
}

}  // namespace aerolith
