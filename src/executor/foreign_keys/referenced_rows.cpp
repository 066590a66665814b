#include "executor/foreign_keys/referenced_rows.h"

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

void ReferencedRowLocks::add(const ConstraintEvent& check) {
    if (is_blocked_ || check.kind != ConstraintEvent::Kind::kReferencing) return;
    if (std::optional<std::string> key = referenced_row_key(check.use, check.key))
        keys_.push_back(std::move(*key));
    if (keys_.size() == kMaxAhead) flush();
}

void ReferencedRowLocks::flush() {
    std::vector<Transaction::RowToLock> rows;
    rows.reserve(keys_.size());
    for (const std::string& key : keys_) rows.push_back({key, RowLockMode::kKeyShare});
    if (!rows.empty()) is_blocked_ = transaction_.lock_ahead(rows) < rows.size();
    keys_.clear();
}

}  // namespace aerolith
