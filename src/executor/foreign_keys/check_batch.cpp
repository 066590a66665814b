#include "executor/foreign_keys/check_batch.h"

#include "executor/rows/table_format.h"

namespace aerolith {
namespace {

constexpr std::size_t kMaxAhead = 4096;

}  // namespace

std::optional<std::string> referenced_row_key(const ForeignKeyUse& use,
                                              std::span<const Value> values) {
    const RelationDescriptor& table = *use.referenced;
    const std::vector<std::int16_t>& referenced = use.constraint().referenced_columns;
    if (table.key_columns.empty() || table.partition_key ||
        referenced.size() != table.key_columns.size())
        return std::nullopt;
    std::string key;
    begin_row_key(table, key);
    for (std::int16_t number : table.key_columns) {
        const auto at = std::ranges::find(referenced, number);
        if (at == referenced.end()) return std::nullopt;
        const Value& value = values[static_cast<std::size_t>(at - referenced.begin())];
        const Oid type = table.column(number).type.oid;
        if (value.is_null() || value.type().oid != type) return std::nullopt;
        append_key_column({KeyNulls::kNotNull, false}, type, false, value.datum(), key);
    }
    end_row_key(table, key);
    return key;
}

Status CheckBatch::add(std::size_t position, const ConstraintEvent& event) {
    follows_change_ |= !event.is_check();
    if (is_blocked_ || !event.is_check()) return {};
    Checks& checks = checks_[{event.use.constraint().oid, event.kind}];
    std::optional<std::string> key = event.kind == ConstraintEvent::Kind::kReferencing
                                         ? referenced_row_key(event.use, event.key)
                                         : std::nullopt;
    checks.has_ended = checks.has_ended || follows_change_ || key ||
                       !can_process_together(event, queries_.catalog());
    if (key) keys_.push_back(std::move(*key));
    if (!checks.has_ended) {
        checks.pending.push_back(event);
        checks.pending_end = position + 1;
    }
    return ++pending_ == kMaxAhead ? flush() : Status();
}

Status CheckBatch::flush() {
    pending_ = 0;
    std::vector<Transaction::RowToLock> rows;
    rows.reserve(keys_.size());
    for (const std::string& key : keys_) rows.push_back({key, RowLockMode::kKeyShare});
    if (!rows.empty()) is_blocked_ = transaction_.lock_ahead(rows) < rows.size();
    keys_.clear();
    for (auto& [constraint, checks] : checks_) {
        const std::vector<ConstraintEvent> events = std::exchange(checks.pending, {});
        if (events.empty()) continue;
        if (events.size() == 1 || is_blocked_) {
            checks.has_ended = true;
            continue;
        }
        const SavepointId before = transaction_.savepoint();
        Result<bool> passed = process_together(events, queries_, settings_);
        if (passed.ok() && *passed) {
            checks.passed_end = checks.pending_end;
        } else if (passed.ok()) {
            // The transaction must not wait for one row while it holds the locks of later ones.
            transaction_.rollback_to(before);
            checks.has_ended = true;
            is_blocked_ = constraint.second == ConstraintEvent::Kind::kReferencing;
        }
        transaction_.release(before);
        if (!passed.ok()) return passed.take_error();
    }
    return {};
}

bool CheckBatch::has_passed(std::size_t position, const ConstraintEvent& event) const {
    const auto found = checks_.find({event.use.constraint().oid, event.kind});
    return found != checks_.end() && position < found->second.passed_end;
}

}  // namespace aerolith
