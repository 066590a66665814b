#include "txn/group_leader/staged_writes.h"

#include "cluster/commands/write_transaction.h"
#include "cluster/state/checked_share.h"
#include "storage/cache/index_summary.h"

namespace aerolith {

Result<std::shared_ptr<StagedPart>> StagedPart::describe(const StageWrites& request,
                                                         const SpanSet& owned) {
    std::optional<SpanSet> spans = TRY(spans_of_writes(request.writes, owned));
    if (!spans) return std::shared_ptr<StagedPart>();
    StagedPart part{request.transaction, request.number, LoggedWrites::hash(request.writes),
                    std::move(*spans), request.writes.size()};
    return std::make_shared<StagedPart>(std::move(part));
}

GroupCommit StagedPart::store(std::string_view writes) const {
    const std::string name = encode_fields(transaction, number);
    GroupCommit entry;
    entry.records.push_back({LoggedParts::kWritesRecord + name, encode_fields(writes)});
    entry.records.push_back({LoggedParts::kHeadRecord + name, encode_fields(*this)});
    return entry;
}

Status StagedWrites::load(MvccStore& store, GroupId group) {
    const std::string prefix = state_names::group_record(group, LoggedParts::kHeadRecord);
    const auto records = store.iterate_state(prefix);
    for (records->seek(prefix); records->valid(); records->next()) {
        Result<StagedPart> decoded = decode_fields<StagedPart>(records->value());
        // The system group's leader only erases inherited parts, so its replicas do not check their descriptions.
        if (!decoded.ok() && group == kSystemGroup) continue;
        StagedPart part = TRY(std::move(decoded));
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

void StagedWrites::remove(GlobalTransactionId id, std::span<const std::uint32_t> numbers) {
    const auto parts = parts_.find(id);
    if (parts == parts_.end()) return;
    for (const std::uint32_t number : numbers) parts->second.erase(number);
    if (parts->second.empty()) parts_.erase(parts);
}

StagedWrites::Parts StagedWrites::take(GlobalTransactionId id) {
    auto parts = parts_.extract(id);
    return parts ? std::move(parts.mapped()) : Parts();
}

GroupCommit StagedWrites::erase(GlobalTransactionId id) {
    GroupCommit entry;
    for (const auto& [number, part] : take(id))
        for (const char* kind : {LoggedParts::kWritesRecord, LoggedParts::kHeadRecord})
            entry.records.push_back({kind + encode_fields(id, number), {}});
    return entry;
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

LoggedParts StagedWrites::to_commit(GlobalTransactionId id, std::span<const std::uint32_t> numbers,
                                    std::uint64_t min_ingested_bytes) const {
    LoggedParts logged;
    std::uint64_t bytes = 0;
    for (const std::uint32_t number : numbers) {
        // Only a Byzantine predecessor can have prepared a commit without its parts.
        const std::shared_ptr<StagedPart> part = find(id, number);
        if (!part) continue;
        logged.parts.push_back({encode_fields(id, number), part->digest});
        bytes += part->bytes;
        logged.step =
            bytes < min_ingested_bytes ? LoggedParts::Step::kWrite : LoggedParts::Step::kIngest;
    }
    return logged;
}

}  // namespace aerolith
