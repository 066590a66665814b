#include "replication/views/source_changes.h"

namespace aerolith {

Result<bool> SourceChanges::read(ChangeReader& reader) {
    const Timestamp limit = context_.snapshot.timestamp;
    for (;;) {
        while (TRY(reader.next_transaction(limit)))
            if (!TRY(read_transaction(reader))) return false;
        if (reader.resolved() >= limit) break;
        TRY(reader.wait(std::chrono::milliseconds(10)));
    }
    TRY(spool());
    return true;
}

Result<bool> SourceChanges::read_transaction(ChangeReader& reader) {
    using Kind = StreamChange::Kind;
    while (const StreamChange* change = TRY(reader.next_change())) {
        TRY(context_.eval.check_interrupts());
        if (change->kind == Kind::kMessage) continue;
        if (change->kind == Kind::kTruncate) {
            for (const RelationPtr& table : change->truncated)
                if (query_.sources.contains(table->oid)) return false;
            continue;
        }
        const auto source = query_.sources.find(change->table->oid);
        if (source == query_.sources.end() || ignored_.contains(source->first)) continue;
        if (change->kind != Kind::kInsert) add(source->second, change->old_row, -1);
        if (change->kind != Kind::kDelete) add(source->second, change->new_row, 1);
        if (bytes_ <= context_.settings.hash_mem_bytes) continue;
        // A spooled row no longer cancels out, although no snapshot may ever have shown it.
        if (query_.can_keep_rows) return false;
        TRY(spool());
    }
    return true;
}

void SourceChanges::add(const IncrementalQuery::Source& source, const ChangeRow& row, int weight) {
    constexpr std::size_t kEntryBytes = 80;
    std::string packed;
    for (const std::int16_t number : source.columns)
        packed += pack_values({&row.at(static_cast<std::size_t>(number) - 1), 1});
    const std::size_t bytes = packed.size() + kEntryBytes;
    auto& weights = weights_[source.table->oid];
    const auto [entry, is_new] = weights.try_emplace(std::move(packed), 0);
    if (is_new) bytes_ += bytes;
    entry->second += weight;
    if (entry->second != 0) return;
    weights.erase(entry);
    bytes_ -= bytes;
}

Status SourceChanges::spool() {
    bytes_ = 0;
    for (const auto& [oid, weights] : std::exchange(weights_, {})) {
        if (weights.empty()) continue;
        const IncrementalQuery::Source& source = query_.sources.at(oid);
        std::vector<Type> types;
        for (const std::int16_t number : source.columns)
            types.push_back(source.table->column(number).type);
        types.push_back({type_oid::kBool});
        SpooledCte& rows = tables_.try_emplace(oid, types, context_).first->second;
        types.pop_back();
        for (const auto& [packed, weight] : weights) {
            std::vector<Value> row = TRY(unpack_values(packed, types));
            row.push_back(Value::boolean(weight < 0));
            for (std::int64_t left = std::abs(weight); left > 0; --left) {
                TRY(context_.eval.check_interrupts());
                TRY(rows.add(row));
            }
        }
    }
    return {};
}

}  // namespace aerolith
