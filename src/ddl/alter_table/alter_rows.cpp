// The data phase of ALTER TABLE: rewrites or validates the rows once the new definition is complete.
#include <algorithm>

#include "catalog/authority.h"
#include "ddl/access/scoped_role_switch.h"
#include "ddl/alter_table/table_alteration.h"
#include "ddl/alter_table/table_rewrite.h"
#include "ddl/command_progress.h"
#include "ddl/indexes/index_build.h"
#include "ddl/sharding/sharding.h"
#include "ddl/tables/referencing.h"
#include "executor/foreign_keys/foreign_keys.h"
#include "executor/rows/change_capture.h"

namespace aerolith {

namespace {

/// Returns whether `use` is a foreign key whose keys the current role cannot all read. As in PostgreSQL, validation then
/// depends on the privileges of the referenced table's owner.
bool relies_on_referenced_owner(const ForeignKeyUse& use, StatementContext& context) {
    const ConstraintDescriptor& constraint = use.constraint();
    if (constraint.kind != 'f' || constraint.not_enforced) return false;
    const AccessChecker access(context.catalog(), context.database());
    const Oid role = context.current_role();
    const auto can_read = [&](const RelationDescriptor& table, std::span<const std::int16_t> key) {
        if (table.row_security && !access.bypasses_row_security(role) &&
            !access.acts_as(role, table.owner))
            return false;
        if (access.on(role, table) & privilege::kSelect) return true;
        return std::ranges::all_of(key, [&](std::int16_t column) {
            return access.on_column(role, table, column) & privilege::kSelect;
        });
    };
    return !can_read(*use.table, constraint.columns) ||
           !can_read(*use.referenced, constraint.referenced_columns);
}

Status capture_new_values(const RelationDescriptor& before, const RelationDescriptor& after,
                          const NewValues& values, Transaction& transaction) {
    std::vector<std::int16_t> converted;
    for (const auto& [number, value] : values) {
        const ColumnDescriptor& column = after.column(number);
        const bool stays_null =
            number >= before.next_column && !column.generated && value.value->is_null_constant();
        if (!value.is_old && !stays_null && column.generated != 'v') converted.push_back(number);
    }
    return capture_conversion(after, converted, transaction);
}

}  // namespace

Status TableAlteration::rewrite_or_validate_rows() {
    if (StatementContext::PlannedRewrites* planned = context_.planned_rewrites()) {
        constexpr int kNewColumn = 2, kChangedColumn = 4;
        int reason = 0;
        for (const auto& [column, value] : values_)
            if (column < before_->next_column)
                reason |= value.is_old ? 0 : kChangedColumn;
            else if (table_->column(column).generated == 's' || !value.value->is_constant())
                reason |= kNewColumn;
        if (writes_rows_ && reason != 0 && table_->has_rows() && !table_->partition_key)
            planned->emplace_back(table_->oid, reason);
        return {};
    }
    TRY(check_hash_columns(*table_));
    if (table_->kind != RelationKind::kForeignTable)
        TRY(writes_rows_ ? write_rows() : check_rows());
    TRY(capture_new_values(*before_, *table_, values_, context_.transaction()));
    TRY(verify_references());
    before_ = table_;
    values_.clear();
    writes_rows_ = false;
    return {};
}

Result<RelationDescriptor> TableAlteration::rewritten() {
    RelationDescriptor placed = *table_;
    TRY(allocate_new_storage(placed, context_));
    for (ColumnDescriptor& column : placed.columns) column.missing_value.reset();
    return placed;
}

Status TableAlteration::adopt(const RelationDescriptor& rewritten) {
    RelationDescriptor placed = *table_;
    ASSERT(placed.indexes.size() == rewritten.indexes.size());
    placed.storage = rewritten.storage;
    placed.overflow = rewritten.overflow;
    for (std::size_t i = 0; i < placed.indexes.size(); ++i)
        placed.indexes[i].storage = rewritten.indexes[i].storage;
    placed.was_copied = true;
    for (ColumnDescriptor& column : placed.columns) column.missing_value.reset();
    placed.copy.reset();  // a command may have reloaded the descriptor
    TRY(save(placed));
    TRY(capture_new_values(*before_, *table_, values_, context_.transaction()));
    return verify_references();
}

Status TableAlteration::write_rows() {
    const auto placed = std::make_shared<const RelationDescriptor>(TRY(rewritten()));
    // A new column's default may call a function that reads the table. If columns are only added, keep the old storage
    // in the catalog until the rewrite ends, so that such reads work.
    const bool only_adds = table_->key_columns == before_->key_columns &&
                           table_->indexes.size() == before_->indexes.size() &&
                           std::ranges::all_of(values_, [&](const auto& value) {
                               return value.first >= before_->next_column;
                           });
    if (!only_adds) TRY(save(*placed));
    const auto rows = TRY(AlteredRows::make(before_, placed, values_, context_));
    TRY(rewrite_table(before_, placed, context_, [&](const Chunk& old) -> Result<Chunk> {
        Chunk converted = TRY(rows->convert(old));
        TRY(rows->check(converted));
        return converted;
    }));
    return only_adds ? save(*placed) : Status();
}

Status TableAlteration::check_rows() {
    const auto rows = TRY(AlteredRows::make(before_, table_, values_, context_));
    if (rows->has_checks())
        TRY(scan_rows(table_, context_, [&](const Chunk& chunk, const std::string_view*) {
            const ScopedRoleSwitch owner(table_->owner, context_);
            return rows->check(chunk);
        }));
    return build_new_indexes();
}

Status TableAlteration::build_new_indexes() {
    for (const IndexDescriptor& index : table_->indexes) {
        if (before_->find_index(index.oid) || index.storage == table_->storage) continue;
        {
            CommandProgress progress(ProgressView::kCreateIndex, "CREATE INDEX", table_->oid,
                                     "building index", context_);
            progress.set("index_relid", index.oid);
            TRY(build_index(table_, index, context_));
        }
        // Any progress row that remains belongs to CREATE INDEX on the partitioned table.
        if (!table_->partition_key)
            CommandProgress::add_to(ProgressView::kCreateIndex, "partitions_done", 1, context_);
    }
    return {};
}

Status TableAlteration::verify_references() {
    const auto is_new = [&](const ConstraintDescriptor& constraint) {
        const auto old =
            std::ranges::find(before_->constraints, constraint.oid, &ConstraintDescriptor::oid);
        return old == before_->constraints.end() || !old->validated;
    };
    std::vector<ForeignKeyUse> uses;
    for (std::size_t i = 0; i < table_->constraints.size(); ++i) {
        const ConstraintDescriptor& constraint = table_->constraints[i];
        const bool has_new_values = std::ranges::any_of(
            constraint.columns, [&](std::int16_t column) { return values_.contains(column); });
        if ((constraint.kind == 'f' && is_new(constraint)) ||
            (constraint.is_checked_after_statement() && (is_new(constraint) || has_new_values)))
            uses.push_back(foreign_key_use(table_, i, context_.catalog()));
    }
    for (const auto& [column, value] : values_) {
        if (value.is_old) continue;
        for (ForeignKeyUse& use : foreign_keys_with(column)) uses.push_back(std::move(use));
    }
    std::set<Oid> verified;
    for (const ForeignKeyUse& use : uses) {
        if (use.table->partition_key) continue;  // each partition checks its own rows
        if (!use.constraint().validated || !verified.insert(use.constraint().oid).second) continue;
        const bool needs_lookup = relies_on_referenced_owner(use, context_);
        const ScopedRoleSwitch owner(use.table->owner, context_);
        if (needs_lookup) TRY(check_foreign_key_lookup(use, context_.internal_queries()));
        TRY(verify_foreign_key(use, context_.internal_queries(), context_.eval().format()));
    }
    return {};
}

}  // namespace aerolith
