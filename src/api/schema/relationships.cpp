#include "api/schema/relationships.h"

#include <algorithm>
#include <set>

namespace aerolith::api::schema {
namespace {

/// Returns each list of columns of `exposed` that shows the columns `key` of the table `base`.
std::vector<Columns> copies_of_key(const TracedTable& exposed, Oid base,
                                   std::span<const std::int16_t> key) {
    std::vector<Columns> copies;
    if (key.empty()) return copies;
    for (const Column& first : exposed.table->columns) {
        const ColumnOrigin& start = exposed.origin(first);
        if (start.table != base || start.column != key[0]) continue;
        Columns copy{&first};
        for (const std::int16_t number : key.subspan(1)) {
            const auto found =
                std::ranges::find_if(exposed.table->columns, [&](const Column& column) {
                    const ColumnOrigin& origin = exposed.origin(column);
                    return origin.table == base && origin.column == number &&
                           origin.occurrence == start.occurrence;
                });
            if (found != exposed.table->columns.end()) copy.push_back(&*found);
        }
        if (copy.size() == key.size()) copies.push_back(std::move(copy));
    }
    return copies;
}

template <class T>
bool is_subset(const std::vector<T>& some, const std::vector<T>& all) {
    return std::ranges::all_of(some,
                               [&](const T& one) { return std::ranges::count(all, one) > 0; });
}

bool is_unique_key(const ConstraintDescriptor& constraint) {
    return (constraint.kind == 'p' || constraint.kind == 'u') && !constraint.has_period;
}

void add_keys(const TracedTable& exposed, const RelationDescriptor& base) {
    Table& table = *exposed.table;
    for (const ConstraintDescriptor& key : base.constraints) {
        if (key.kind != 'p' && key.kind != 'u') continue;
        const std::vector<Columns> copies = copies_of_key(exposed, base.oid, key.columns);
        if (copies.empty()) continue;
        if (!table.is_view) table.unique_keys.push_back(copies[0]);
        if (key.kind != 'p') continue;
        table.primary_key = copies[0];
        table.has_unique_key =
            exposed.lineage->is_simple && std::ranges::none_of(copies[0], &Column::may_repeat);
    }
}

void relate(const ConstraintDescriptor& key, bool is_unique, const TracedTable& from,
            const Columns& columns, const TracedTable& to) {
    using Kind = Relationship::Kind;
    for (const Columns& referenced :
         copies_of_key(to, key.referenced_table, key.referenced_columns)) {
        from.table->relationships.push_back({is_unique ? Kind::kOneToOne : Kind::kManyToOne,
                                             to.table, key.name, true, columns, referenced});
        to.table->relationships.push_back({is_unique ? Kind::kOneToOne : Kind::kOneToMany,
                                           from.table, key.name, false, referenced, columns});
    }
}

/// Maps each base table to the exposed relations that show some of its columns.
using Exposures = std::map<Oid, std::set<const TracedTable*>>;

void add_foreign_keys(const RelationDescriptor& base, const Exposures& exposures) {
    for (const ConstraintDescriptor& key : base.constraints) {
        const auto targets = exposures.find(key.referenced_table);
        if (key.kind != 'f' || key.has_period || targets == exposures.end()) continue;
        const bool is_unique =
            std::ranges::any_of(base.constraints, [&](const ConstraintDescriptor& other) {
                return is_unique_key(other) && other.columns.size() == key.columns.size() &&
                       is_subset(other.columns, key.columns);
            });
        for (const TracedTable* from : exposures.at(base.oid))
            for (const Columns& columns : copies_of_key(*from, base.oid, key.columns))
                for (const TracedTable* to : targets->second)
                    relate(key, is_unique, *from, columns, *to);
    }
}

/// Treats `junction` as a junction table for each pair of its foreign keys that are part of its primary key.
void add_many_to_many(const Table& junction, const std::map<Oid, Table*>& tables) {
    std::vector<Relationship> keys;
    for (const Relationship& key : junction.relationships)
        if (key.kind == Relationship::Kind::kManyToOne &&
            is_subset(key.columns, junction.primary_key))
            keys.push_back(key);
    for (const Relationship& near : keys) {
        for (const Relationship& far : keys) {
            if (near.constraint == far.constraint) continue;
            tables.at(near.target->oid)
                ->relationships.push_back({Relationship::Kind::kManyToMany, far.target,
                                           near.constraint, false, near.target_columns,
                                           far.target_columns, &junction, far.constraint,
                                           near.columns, far.columns});
        }
    }
}

}  // namespace

void add_keys_and_relationships(const Catalog& catalog, std::span<const TracedTable> tables) {
    Exposures exposures;
    std::map<Oid, Table*> by_oid;
    for (const TracedTable& exposed : tables) {
        by_oid[exposed.table->oid] = exposed.table;
        const ColumnOrigin* first = nullptr;
        for (const ColumnOrigin& origin : exposed.lineage->columns) {
            if (origin.table == kInvalidOid) continue;
            exposures[origin.table].insert(&exposed);
            if (!first || origin.occurrence < first->occurrence) first = &origin;
        }
        if (first) add_keys(exposed, *catalog.relation(first->table));
    }
    for (const auto& [base, unused] : exposures)
        add_foreign_keys(*catalog.relation(base), exposures);
    for (const TracedTable& exposed : tables) add_many_to_many(*exposed.table, by_oid);
}

}  // namespace aerolith::api::schema
