#include "catalog/descriptors.h"

#include <algorithm>

#include "catalog/incremental_view.h"
#include "common/assert.h"

namespace aerolith {

std::span<const std::int16_t> RelationDescriptor::hashed_columns() const {
    const std::span<const std::int16_t> key(key_columns);
    const std::size_t count = sharding.hash_columns;
    return count > 0 && count < key.size() ? key.first(count) : key;
}

bool RelationDescriptor::is_colocated(const IndexDescriptor& index) const {
    const std::size_t count = sharding.hash_columns;
    if (count == 0 || !sharding.is_hashed() || count >= key_columns.size() ||
        count >= index.columns.size() || index.primary || index.method != "btree")
        return false;
    const auto is_plain = [](const IndexColumn& column, std::int16_t number) {
        return column.number == number && !column.descending &&
               column.form == IndexColumn::Form::kPlain;
    };
    return std::ranges::equal(std::span(index.columns).first(count), hashed_columns(), is_plain) &&
           std::ranges::count(index.columns, IndexColumn::Form::kOpaque, &IndexColumn::form) == 0;
}

std::vector<IndexId> RelationDescriptor::storages() const {
    std::vector<IndexId> all{storage};
    if (overflow != 0) all.push_back(overflow);
    if (const IndexId state = view_state_storage(*this)) all.push_back(state);
    for (const IndexDescriptor& index : indexes)
        if (index.storage != storage) all.push_back(index.storage);
    return all;
}

std::string_view RelationDescriptor::option(std::string_view option_name) const {
    for (std::string_view each : options)
        if (each.substr(0, each.find('=')) == option_name)
            return each.substr(std::min(each.size(), option_name.size() + 1));
    return {};
}

std::uint8_t RelationDescriptor::replaced_by_rules() const {
    std::uint8_t events = 0;
    for (const RuleDescriptor& rule : rules)
        if (rule.replaces()) events |= rule.event;
    return events;
}

std::uint8_t RelationDescriptor::instead_of() const {
    std::uint8_t events = 0;
    for (const TriggerDescriptor& trigger : triggers)
        if (trigger.timing == 'i') events |= trigger.events;
    return events;
}

const ColumnDescriptor* RelationDescriptor::find_column(std::string_view name) const {
    for (const ColumnDescriptor& column : columns) {
        if (!column.dropped && column.name == name) return &column;
    }
    return nullptr;
}

const ColumnDescriptor& RelationDescriptor::column(std::int16_t number) const {
    ASSERT(number >= 1 && static_cast<std::size_t>(number) <= columns.size());
    return columns[static_cast<std::size_t>(number) - 1];
}

const IndexDescriptor* RelationDescriptor::find_index(Oid index) const {
    const auto found = std::ranges::find(indexes, index, &IndexDescriptor::oid);
    return found == indexes.end() ? nullptr : &*found;
}

const IndexDescriptor* RelationDescriptor::primary_key() const {
    const auto found = std::ranges::find_if(indexes, &IndexDescriptor::primary);
    return found == indexes.end() ? nullptr : &*found;
}

const ConstraintDescriptor* RelationDescriptor::constraint_of(const IndexDescriptor& index) const {
    if (index.constraint == kInvalidOid) return nullptr;
    const auto found = std::ranges::find(constraints, index.constraint, &ConstraintDescriptor::oid);
    return found == constraints.end() ? nullptr : &*found;
}

bool RelationDescriptor::excludes(const IndexDescriptor& index) const {
    const ConstraintDescriptor* constraint = constraint_of(index);
    return constraint && constraint->kind == 'x';
}

const ConstraintDescriptor* RelationDescriptor::not_null_constraint(std::int16_t column) const {
    for (const ConstraintDescriptor& each : constraints)
        if (each.kind == 'n' && each.columns[0] == column) return &each;
    return nullptr;
}

const ConstraintDescriptor* RelationDescriptor::find_constraint(std::string_view name) const {
    const auto found = std::ranges::find(constraints, name, &ConstraintDescriptor::name);
    return found == constraints.end() ? nullptr : &*found;
}

}  // namespace aerolith
