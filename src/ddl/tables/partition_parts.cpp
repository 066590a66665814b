#include "ddl/tables/partition_parts.h"

#include "catalog/key_equality.h"
#include "catalog/key_forms.h"
#include "catalog/partitions.h"
#include "ddl/objects/foreign_data.h"
#include "ddl/tables/stored_expressions.h"
#include "ddl/tables/table_builder.h"
#include "ddl/tables/table_like.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

using Numbers = std::vector<std::int16_t>;

/// Maps column numbers of `from` to the numbers of the same-named columns of `to`.
Numbers renumbered(Numbers numbers, const RelationDescriptor& from, const RelationDescriptor& to) {
    for (std::int16_t& number : numbers)
        if (number != 0) number = to.find_column(from.column(number).name)->number;
    return numbers;
}

std::string_view declared_collation(const IndexColumn& key, const RelationDescriptor& table) {
    const std::string& name = key.collation.empty() && key.number > 0
                                  ? table.column(key.number).collation
                                  : key.collation;
    return name.empty() ? "default" : std::string_view(name);
}

Status check_includes_key(const IndexDescriptor& index, const RelationDescriptor& table,
                          const Catalog& catalog) {
    const ConstraintDescriptor* constraint = table.constraint_of(index);
    const std::string_view word = index.primary                           ? "PRIMARY KEY"
                                  : constraint && constraint->kind == 'x' ? "EXCLUDE"
                                                                          : "UNIQUE";
    for (const IndexColumn& column : table.partition_key->columns) {
        if (column.number == 0)
            return error(SqlState::kFeatureNotSupported,
                         "unsupported {} constraint with partition key definition", word)
                .detail(fmt::format(
                    "{} constraints cannot be used when partition keys include expressions.",
                    word));
        // Keys that the index considers equal must belong to the same partition.
        if (std::ranges::none_of(index.columns, [&](const IndexColumn& own) {
                return own.number == column.number &&
                       have_same_equality(table.excludes(index) ? IndexColumn() : own, column,
                                          catalog) &&
                       (!is_opaque(own) ||
                        declared_collation(own, table) == declared_collation(column, table)) &&
                       (own.form != IndexColumn::Form::kComparisonKey ||
                        own.sort_collation == column.sort_collation);
            }))
            return Error(SqlState::kFeatureNotSupported,
                         "unique constraint on partitioned table must include all partitioning "
                         "columns")
                .detail(
                    fmt::format("{} constraint on table \"{}\" lacks column \"{}\" which is part "
                                "of the partition key.",
                                word, table.name, table.column(column.number).name));
    }
    return {};
}

/// Fails unless two rows that conflict are always in the same partition. check_includes_key() reports missing columns.
Status check_compares_key_for_equality(const ConstraintDescriptor& constraint,
                                       const RelationDescriptor& table) {
    const std::vector<IndexColumn>& columns = table.find_index(constraint.index)->columns;
    for (const IndexColumn& key : table.partition_key->columns) {
        std::string_view compared_with;
        for (std::size_t i = 0; i < columns.size() && compared_with != "="; ++i) {
            if (key.number == 0 || columns[i].number != key.number) continue;
            if (constraint.kind == 'x' && columns[i].collation != key.collation)
                return not_supported(
                    "an exclusion constraint with another collation than the partition key");
            if (constraint.has_period && i + 1 == columns.size())
                compared_with = "&&";
            else if (constraint.has_period || constraint.operators.empty())
                compared_with = "=";
            else
                compared_with = constraint.operators[i];
        }
        if (!compared_with.empty() && compared_with != "=")
            return error(SqlState::kFeatureNotSupported,
                         "cannot match partition key to index on column \"{}\" using non-equal "
                         "operator \"{}\"",
                         table.column(key.number).name, compared_with);
    }
    return {};
}

/// Returns whether a stored option is one of PostgreSQL's, which all concern a table's own rows.
bool is_heap_option(std::string_view option) {
    const std::string_view name = option.substr(0, option.find('='));
    return name.find("vacuum_") != name.npos || name == "fillfactor" ||
           name == "parallel_workers" || name == "toast_tuple_target" ||
           name == "user_catalog_table";
}

Status take_index(const IndexDescriptor& index, const RelationPtr& parent,
                  RelationDescriptor& partition, bool is_joining, StatementContext& context) {
    if ((!index.valid && !is_joining) || partition_of_index(partition, index.oid)) return {};
    for (IndexDescriptor& own : partition.indexes) {
        if ((!own.valid && (is_joining || index.unique || index.constraint)) || own.parent ||
            !TRY(index_matches(own, partition, index, *parent, context)))
            continue;
        attach_index(own, partition, index);
        return {};
    }
    attach_index(*TRY(TableLike::copy_index(parent, index, partition, context)), partition, index);
    return {};
}

Status take_foreign_key(const ConstraintDescriptor& key, const RelationDescriptor& parent,
                        RelationDescriptor& partition, StatementContext& context) {
    ConstraintDescriptor copy = key;
    copy.parent = key.oid;
    copy.is_local = false;
    copy.columns = renumbered(key.columns, parent, partition);
    copy.set_columns = renumbered(key.set_columns, parent, partition);
    const auto meaning = [](const ConstraintDescriptor& of) {
        return std::tie(of.referenced_table, of.columns, of.referenced_columns, of.match_type,
                        of.on_update, of.on_delete, of.set_columns, of.deferrable, of.deferred,
                        of.not_enforced);
    };
    auto own = std::ranges::find(partition.constraints, key.oid, &ConstraintDescriptor::parent);
    if (own == partition.constraints.end())
        own = std::ranges::find_if(partition.constraints, [&](const ConstraintDescriptor& other) {
            return !other.parent && meaning(other) == meaning(copy);
        });
    if (own != partition.constraints.end()) {
        std::tie(copy.oid, copy.name, copy.comment) = std::tie(own->oid, own->name, own->comment);
        copy.validated |= own->validated && !copy.not_enforced;
        *own = std::move(copy);
        return {};
    }
    copy.oid = TRY(context.new_oid());
    copy.comment.clear();
    if (partition.find_constraint(copy.name))
        copy.name =
            choose_name(partition.name, partition.column(copy.columns[0]).name, "fkey",
                        partition.schema, context, TableBuilder(partition, context).own_names());
    partition.constraints.push_back(std::move(copy));
    return {};
}

Status take_trigger(const TriggerDescriptor& trigger, const RelationDescriptor& parent,
                    RelationDescriptor& partition, StatementContext& context) {
    TriggerDescriptor copy = trigger;
    copy.parent = trigger.oid;
    copy.columns = renumbered(trigger.columns, parent, partition);
    copy.when = renumbered(trigger.when, parent, partition);
    copy.comment.clear();
    if (const auto own =
            std::ranges::find(partition.triggers, trigger.oid, &TriggerDescriptor::parent);
        own != partition.triggers.end()) {
        std::tie(copy.oid, copy.constraint, copy.enabled, copy.comment) =
            std::tie(own->oid, own->constraint, own->enabled, own->comment);
        partition.triggers.erase(own);
    } else {
        copy.oid = TRY(context.new_oid());
        if (copy.constraint) copy.constraint = TRY(context.new_oid());
    }
    const auto place =
        std::ranges::lower_bound(partition.triggers, copy.name, {}, &TriggerDescriptor::name);
    if (place != partition.triggers.end() && place->name == copy.name)
        return error(SqlState::kDuplicateObject,
                     "trigger \"{}\" for relation \"{}\" already exists", copy.name,
                     partition.name);
    partition.triggers.insert(place, std::move(copy));
    return {};
}

}  // namespace

Status check_partitioned(const RelationDescriptor& table, const Catalog& catalog) {
    if (!table.partition_key) return {};
    if (std::ranges::any_of(table.options, is_heap_option))
        return Error(SqlState::kWrongObjectType,
                     "cannot specify storage parameters for a partitioned table")
            .hint("Specify storage parameters for its leaf partitions instead.");
    for (const ConstraintDescriptor& constraint : table.constraints) {
        if (constraint.kind == 'x' || (constraint.has_period && constraint.kind != 'f'))
            TRY(check_compares_key_for_equality(constraint, table));
        if (constraint.no_inherit)
            return error(SqlState::kInvalidTableDefinition,
                         "cannot add NO INHERIT constraint to partitioned table \"{}\"",
                         table.name);
    }
    for (const IndexDescriptor& index : table.indexes)
        if (index.unique || index.constraint) TRY(check_includes_key(index, table, catalog));
    return {};
}

Result<bool> is_in_partition_key(const RelationDescriptor& table, std::int16_t column,
                                 StatementContext& context) {
    if (!table.partition_key) return false;
    const IndexDescriptor key{.columns = table.partition_key->columns};
    RelationDescriptor read = table;
    return std::ranges::count(TRY(TableBuilder(read, context).columns_read_by(key)), column) > 0;
}

Status check_same_persistence(const RelationDescriptor& partition, const RelationDescriptor& parent,
                              std::string_view verb) {
    if (partition.temporary == parent.temporary) return {};
    const auto word = [](bool temporary) { return temporary ? "temporary" : "permanent"; };
    return error(SqlState::kWrongObjectType,
                 "cannot {} a {} relation as partition of {} relation \"{}\"", verb,
                 word(partition.temporary), word(parent.temporary), parent.name);
}

Result<bool> index_matches(const IndexDescriptor& own, const RelationDescriptor& partition,
                           const IndexDescriptor& index, const RelationDescriptor& parent,
                           CatalogView& session) {
    const ConstraintDescriptor *key = parent.constraint_of(index),
                               *own_key = partition.constraint_of(own);
    if (key && (!own_key || (own_key->kind == 'x') != (key->kind == 'x') ||
                own_key->operators != key->operators || own_key->deferrable != key->deferrable))
        return false;
    if (!key && partition.excludes(own)) return false;
    if (own.unique != index.unique || own.method != index.method ||
        own.nulls_not_distinct != index.nulls_not_distinct ||
        own.included != renumbered(index.included, parent, partition) ||
        own.columns.size() != index.columns.size())
        return false;
    const PrintOptions options = portable_sql(session);
    for (std::size_t i = 0; i < own.columns.size(); ++i) {
        const std::string own_sql = TRY(print_key(own.columns[i], partition, options));
        if (own_sql != TRY(print_key(index.columns[i], parent, options)) ||
            own.columns[i].sort_collation != index.columns[i].sort_collation ||
            own.columns[i].user_class != index.columns[i].user_class ||
            declared_collation(own.columns[i], partition) !=
                declared_collation(index.columns[i], parent) ||
            own.columns[i].operator_class != index.columns[i].operator_class)
            return false;
    }
    return same_expression(own.predicate, partition, index.predicate, parent, session);
}

void attach_index(IndexDescriptor& own, RelationDescriptor& partition,
                  const IndexDescriptor& index) {
    own.parent = index.oid;
    if (index.constraint == kInvalidOid) return;
    ConstraintDescriptor& key =
        *std::ranges::find(partition.constraints, own.constraint, &ConstraintDescriptor::oid);
    key.parent = index.constraint;
    key.is_local = false;
}

Status inherit_partition_objects(RelationDescriptor& partition, bool is_joining,
                                 StatementContext& context) {
    const RelationPtr parent = context.catalog().relation(partition.parents[0]);
    const bool is_foreign = partition.kind == RelationKind::kForeignTable;
    if (is_foreign)
        TRY(check_foreign_partition(partition, *parent,
                                    context.catalog().relation(partition.oid).get()));
    for (const IndexDescriptor& index : parent->indexes)
        if (!is_foreign) TRY(take_index(index, parent, partition, is_joining, context));
    for (const ConstraintDescriptor& key : parent->constraints)
        if (key.kind == 'f') TRY(take_foreign_key(key, *parent, partition, context));
    for (const TriggerDescriptor& trigger : parent->triggers)
        if (trigger.each_row) TRY(take_trigger(trigger, *parent, partition, context));
    return {};
}

}  // namespace aerolith
