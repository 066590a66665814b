#include "executor/foreign_keys/foreign_key_events.h"

#include "catalog/key_equality.h"
#include "catalog/partitions.h"
#include "catalog/value_bytes.h"
#include "executor/foreign_keys/check_batch.h"
#include "executor/foreign_keys/exclusion.h"
#include "executor/rows/available_tables.h"
#include "executor/rows/key_columns.h"
#include "types/range/user_order.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

std::vector<Value> values_of(const std::vector<std::int16_t>& columns,
                             const std::vector<std::int16_t>& live, const Chunk& rows,
                             std::size_t row) {
    std::vector<Value> values;
    for (std::int16_t number : columns) {
        auto position = static_cast<std::size_t>(std::ranges::find(live, number) - live.begin());
        values.push_back(rows.columns[position].value(row));
    }
    return values;
}

bool same_values(const std::vector<Value>& left, const std::vector<Value>& right) {
    for (std::size_t i = 0; i < left.size(); ++i) {
        if (left[i].is_null() != right[i].is_null()) return false;
        if (left[i].is_null()) continue;
        if (type_info(left[i].type().oid).compare(left[i].datum(), right[i].datum()) != 0)
            return false;
    }
    return true;
}

/// Like PostgreSQL, propagate a key change if the binary image differs, even if the values compare equal.
bool same_images(const std::vector<Value>& left, const std::vector<Value>& right) {
    return std::ranges::equal(left, right, same_image);
}

/// Returns whether the built-in comparison and key encoding of the constraint's columns agree with its equality.
bool has_built_in_key(const ForeignKeyUse& use) {
    const ConstraintDescriptor& key = use.constraint();
    if (!key.operators.empty()) return false;
    for (std::size_t i = 0; i < key.columns.size(); ++i)
        if (opaque_key_column(key, i, *use.referenced) ||
            (key.has_period && contains_user_order(use.table->column(key.columns[i]).type.oid)))
            return false;
    return true;
}

std::size_t count_nulls(const std::vector<Value>& values) {
    return static_cast<std::size_t>(
        std::ranges::count_if(values, [](const Value& value) { return value.is_null(); }));
}

}  // namespace

Status ForeignKeyEventCollector::add_referencing(const ForeignKeyUse& use, std::vector<Value> key) {
    const ConstraintDescriptor& constraint = use.constraint();
    if (!constraint.operators.empty()) {
        if (constraint.has_period && is_empty_period(key.back())) return empty_period(use);
        context_.statement.events.add(
            ConstraintEvent{ConstraintEvent::Kind::kUnique, use, std::move(key), {}});
        return {};
    }
    if (const std::size_t nulls = count_nulls(key); nulls > 0) {
        const bool can_violate = constraint.kind == 'f'
                                     ? constraint.match_type == 'f' && nulls < key.size()
                                     : use.table->find_index(constraint.index)->nulls_not_distinct;
        if (!can_violate) return {};
    }
    // Many rows of a statement reference the same key, and one lookup serves them all.
    std::string once = fmt::format("{}:", constraint.oid);
    const bool is_built_in = has_built_in_key(use);
    for (const Value& value : key) {
        once += value.is_null() ? 'n' : 'v';
        if (value.is_null()) continue;
        if (is_built_in) {
            type_info(value.type().oid).encode_key(value.datum(), once);
        } else {
            const std::string image = value_bytes(value);
            once += fmt::format("{}:{}", image.size(), image);
        }
    }
    constexpr std::size_t kBytesPerKey = 128;
    if (context_.statement.queued_keys.size() * (kBytesPerKey + once.size()) >
        context_.settings.hash_mem_bytes)
        context_.statement.queued_keys.clear();
    if (!context_.statement.queued_keys.insert(once).second) return {};
    const auto kind = constraint.kind == 'f' ? ConstraintEvent::Kind::kReferencing
                                             : ConstraintEvent::Kind::kUnique;
    context_.statement.events.add(ConstraintEvent{kind, use, std::move(key), {}});
    return {};
}

Result<ForeignKeyEventCollector::ReferencedRows> ForeignKeyEventCollector::referenced_rows(
    const Chunk& rows, bool may_call) {
    ReferencedRows referenced;
    std::set<std::string> seen;
    std::set<Oid> tables;
    for (std::size_t row = 0; row < rows.size; ++row) {
        for (const ForeignKeyUse& use : node_.references) {
            const ConstraintDescriptor& constraint = use.constraint();
            if ((constraint.kind == 'f' && is_disabled()) ||
                (constraint.deferrable && context_.session.internal->is_deferred(constraint)))
                continue;
            const std::vector<Value> values = values_of(constraint.columns, node_.row, rows, row);
            if (constraint.kind == 'f' && count_nulls(values) > 0) continue;
            std::optional<std::string> key;
            // The new rows of a table can reference each other.
            if (constraint.kind == 'f' && use.referenced->oid != use.table->oid)
                key = referenced_row_key(use, values);
            if (key && tables.insert(use.referenced->oid).second) {
                const Transaction::RelationToLock table{use.referenced->oid,
                                                        RelationLockMode::kRowShare};
                // Waiting for the table now would change the order of the locks.
                Transaction& transaction = context_.transaction;
                if (!TRY(may_call ? lock_available_tables({&table, 1}, transaction)
                                  : transaction.lock_relations_locally({&table, 1})))
                    key.reset();
            }
            if (!key) {
                referenced.is_complete = false;
                return referenced;
            }
            if (seen.insert(*key).second) referenced.keys.push_back(std::move(*key));
        }
    }
    return referenced;
}

Status ForeignKeyEventCollector::inserted(const Chunk& rows) {
    if (node_.references.empty()) return {};
    // The checks lock and fail in PostgreSQL's order, row by row.
    const bool skips_foreign_keys = is_disabled();
    for (std::size_t row = 0; row < rows.size; ++row) {
        for (const ForeignKeyUse& use : node_.references) {
            if (skips_foreign_keys && use.constraint().kind == 'f') continue;
            TRY(add_referencing(use, values_of(use.constraint().columns, node_.row, rows, row)));
        }
    }
    return {};
}

Status ForeignKeyEventCollector::updated(const Chunk& before, const Chunk& after) {
    // Actions precede checks, as in PostgreSQL: in a table that references itself, they can repair the new rows.
    add_referenced(node_.referenced_by, before, &after);
    if (node_.references.empty()) return {};
    const bool skips_foreign_keys = is_disabled();
    for (std::size_t row = 0; row < after.size; ++row) {
        for (const ForeignKeyUse& use : node_.references) {
            if (skips_foreign_keys && use.constraint().kind == 'f') continue;
            const auto same = has_built_in_key(use) ? same_values : same_images;
            std::vector<Value> key = values_of(use.constraint().columns, node_.row, after, row);
            if (!same(key, values_of(use.constraint().columns, node_.row, before, row)))
                TRY(add_referencing(use, std::move(key)));
        }
    }
    return {};
}

void ForeignKeyEventCollector::deleted(const Chunk& rows) {
    add_referenced(node_.referenced_by, rows, nullptr);
}

Status ForeignKeyEventCollector::moved(const Chunk& before, const Chunk* after) {
    for (const ForeignKeyUse& use : node_.referenced_by) {
        const bool stays =
            is_part_of(*node_.route->table, use.referenced->oid, *context_.session.catalog);
        if (!stays && after && use.referenced->partition_key)
            return Error(SqlState::kFeatureNotSupported,
                         "cannot move tuple across partitions when a non-root ancestor of the "
                         "source partition is directly referenced in a foreign key")
                .detail(fmt::format(
                    "A foreign key points to ancestor \"{}\" but not the root ancestor \"{}\".",
                    use.referenced->name, node_.route->table->name))
                .hint(fmt::format("Consider defining the foreign key on table \"{}\".",
                                  node_.route->table->name));
        add_referenced({&use, 1}, before, stays ? after : nullptr, true);
    }
    return {};
}

std::vector<std::int16_t> ForeignKeyEventCollector::referenced_columns(
    const ForeignKeyUse& use) const {
    std::vector<std::int16_t> numbers = use.constraint().referenced_columns;
    if (use.referenced->oid == node_.table->oid) return numbers;
    for (std::int16_t& number : numbers)
        number = node_.table->find_column(use.referenced->column(number).name)->number;
    return numbers;
}

// The events are in PostgreSQL's order, row by row: the action for one row can satisfy the check for the next.
void ForeignKeyEventCollector::add_referenced(std::span<const ForeignKeyUse> uses,
                                              const Chunk& before, const Chunk* after,
                                              bool is_moved) {
    if (is_disabled() || uses.empty()) return;
    // A row that moves to another partition counts as updated in the table that the statement names.
    const RelationPtr& changed = is_moved && after ? node_.route->table : node_.table;
    std::vector<std::vector<std::int16_t>> columns;
    for (const ForeignKeyUse& use : uses) columns.push_back(referenced_columns(use));
    for (std::size_t row = 0; row < before.size; ++row) {
        for (std::size_t i = 0; i < uses.size(); ++i) {
            std::vector<Value> old_key = values_of(columns[i], node_.row, before, row), new_key;
            if (after) new_key = values_of(columns[i], node_.row, *after, row);
            if (count_nulls(old_key) > 0 || same_images(old_key, new_key)) continue;
            context_.statement.events.add(
                ConstraintEvent{after ? ConstraintEvent::Kind::kReferencedUpdate
                                      : ConstraintEvent::Kind::kReferencedDelete,
                                uses[i], std::move(old_key), std::move(new_key),
                                uses[i].referenced->oid != changed->oid ? changed : nullptr});
        }
    }
}

}  // namespace aerolith
