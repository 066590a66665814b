#include "ddl/tables/parents.h"

#include "catalog/inheritance.h"
#include "catalog/object_lookup.h"
#include "ddl/access/authorize.h"
#include "ddl/names.h"
#include "ddl/tables/not_null.h"
#include "ddl/tables/partition_bound.h"
#include "ddl/tables/partition_parts.h"
#include "ddl/tables/stored_expressions.h"
#include "ddl/tables/table_builder.h"
#include "ddl/tables/virtual_column_rules.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

void report_merged_check(std::string_view name, StatementContext& context) {
    context.notice(Severity::kNotice, "merging constraint \"{}\" with inherited definition", name);
}

std::string_view storage_word(const ColumnDescriptor& column) {
    const char mode = column.storage ? column.storage : type_info(column.type.oid).storage;
    return mode == 'p' ? "PLAIN" : mode == 'm' ? "MAIN" : mode == 'e' ? "EXTERNAL" : "EXTENDED";
}

Status check_same_compression(const ColumnDescriptor& first, const ColumnDescriptor& second) {
    if (!first.compression || !second.compression || first.compression == second.compression)
        return {};
    const auto word = [](char method) {
        return method == 'p' ? "pglz" : method == 'l' ? "lz4" : method == 'z' ? "zstd" : "none";
    };
    return error(SqlState::kDatatypeMismatch, "column \"{}\" has a compression method conflict",
                 first.name)
        .detail(fmt::format("{} versus {}", word(first.compression), word(second.compression)));
}

Status check_same_storage(const ColumnDescriptor& first, const ColumnDescriptor& second,
                          std::string_view which) {
    if (storage_word(first) == storage_word(second)) return {};
    return error(SqlState::kDatatypeMismatch, "{} \"{}\" has a storage parameter conflict", which,
                 first.name)
        .detail(fmt::format("{} versus {}", storage_word(first), storage_word(second)));
}

}  // namespace

Result<RelationPtr> lock_parent(const ast::RelationName& name, const RelationDescriptor& child,
                                StatementContext& context) {
    const RelationPtr named = TRY(find_relation(name, context));
    if (named->kind != RelationKind::kTable && !named->server)
        return error(SqlState::kWrongObjectType,
                     "inherited relation \"{}\" is not a table or foreign table", named->name);
    TRY(require_owner(*named, context));
    RelationPtr parent =
        TRY(lock_other_table(name, RelationLockMode::kShareUpdateExclusive, context, true));
    if (parent->partition_bound && !parent->partition_key && context.catalog().relation(child.oid))
        return Error(SqlState::kWrongObjectType, "cannot inherit from a partition");
    if (parent->partition_key || parent->partition_bound)
        return error(SqlState::kWrongObjectType, "cannot inherit from {} \"{}\"",
                     parent->partition_key ? "partitioned table" : "partition", parent->name);
    if (parent->temporary && !child.temporary)
        return error(SqlState::kWrongObjectType, "cannot inherit from temporary relation \"{}\"",
                     parent->name);
    if (is_of_another_session(*parent, context))
        return Error(SqlState::kWrongObjectType,
                     "cannot inherit from temporary relation of another session");
    if (std::ranges::count(child.parents, parent->oid) > 0)
        return error(SqlState::kDuplicateTable,
                     "relation \"{}\" would be inherited from more than once", parent->name);
    return parent;
}

Result<std::vector<RelationPtr>> lock_descendants(
    Oid table, RelationLockMode mode, StatementContext& context,
    const std::function<bool(const RelationDescriptor&)>& skips) {
    // Repeat until stable: descendants may have been added during a lock wait.
    for (std::set<Oid> locked;;) {
        std::vector<RelationPtr> all = descendants_of(table, context.catalog());
        if (skips)
            std::erase_if(all, [&](const RelationPtr& descendant) { return skips(*descendant); });
        const std::size_t known = locked.size();
        for (const RelationPtr& descendant : all)
            if (locked.insert(descendant->oid).second)
                TRY(context.transaction().lock_relation(descendant->oid, mode));
        if (locked.size() > known) {
            TRY(context.refresh_catalog());
            continue;
        }
        std::ranges::stable_sort(all, {}, [&](const RelationPtr& descendant) {
            return inheritance_depth(*descendant, context.catalog());
        });
        return all;
    }
}

Status lock_with_descendants(Oid table, RelationLockMode mode, StatementContext& context) {
    TRY(context.lock_latest(table, mode));
    TRY(lock_descendants(table, mode, context));
    return {};
}

std::string collation_conflict(const ColumnDescriptor& own, const ColumnDescriptor& inherited,
                               const Catalog& catalog) {
    const auto name = [&](const std::string& key) {
        return collation_head(key.empty() ? "default" : key, catalog).name;
    };
    return fmt::format("\"{}\" versus \"{}\"", name(inherited.collation), name(own.collation));
}

Status check_same_type(const ColumnDescriptor& first, const ColumnDescriptor& second,
                       std::string_view which, const Catalog& catalog) {
    if (first.type == second.type && first.collation == second.collation) return {};
    if (first.type == second.type)
        return error(SqlState::kCollationMismatch, "{} \"{}\" has a collation conflict", which,
                     first.name)
            .detail(collation_conflict(second, first, catalog));
    return error(SqlState::kDatatypeMismatch, "{} \"{}\" has a type conflict", which, first.name)
        .detail(fmt::format("{} versus {}", format_type(first.type), format_type(second.type)));
}

Result<ColumnDescriptor> inherited_column(const ColumnDescriptor& column,
                                          StatementContext& context) {
    ColumnDescriptor copy{0, column.name, column.type};
    copy.is_local = false;
    copy.collation = column.collation;
    copy.storage = column.storage;
    copy.compression = column.compression;
    if (column.identity || !column.default_value) return copy;
    copy.generated = column.generated;
    copy.default_value = column.default_value;
    copy.default_oid = TRY(context.new_oid());
    return copy;
}

Status check_constraint_mergeable(const ConstraintDescriptor& own, const RelationDescriptor& table,
                                  const ConstraintDescriptor& inherited,
                                  const RelationDescriptor& parent, CatalogView& session) {
    if (own.kind != 'c' ||
        !TRY(same_expression(own.check, table, inherited.check, parent, session)))
        return duplicate_constraint(own.name, table.name);
    if (own.not_enforced && !inherited.not_enforced)
        return error(SqlState::kInvalidObjectDefinition,
                     "constraint \"{}\" conflicts with NOT ENFORCED constraint on relation \"{}\"",
                     own.name, table.name);
    if (!own.no_inherit && (own.validated || !inherited.validated)) return {};
    return error(SqlState::kInvalidObjectDefinition,
                 "constraint \"{}\" conflicts with {} constraint on relation \"{}\"", own.name,
                 own.no_inherit ? "inherited" : "NOT VALID", table.name);
}

Error child_type_mismatch(const RelationDescriptor& child, const ColumnDescriptor& column) {
    return error(SqlState::kDatatypeMismatch,
                 "child table \"{}\" has different type for column \"{}\"", child.name,
                 column.name);
}

Status check_inheritance_compatible(const RelationDescriptor& child,
                                    const RelationDescriptor& parent, CatalogView& session) {
    constexpr SqlState kMismatch = SqlState::kDatatypeMismatch;
    for (const ColumnDescriptor& column : parent.columns) {
        if (column.dropped) continue;
        const ColumnDescriptor* own = child.find_column(column.name);
        if (!own) return error(kMismatch, "child table is missing column \"{}\"", column.name);
        if (own->type != column.type) return child_type_mismatch(child, column);
        if (own->collation != column.collation)
            return error(SqlState::kCollationMismatch,
                         "child table \"{}\" has different collation for column \"{}\"", child.name,
                         own->name);
        TRY(check_same_generation(*own, column));
    }
    for (const TriggerDescriptor& trigger : child.triggers)
        if (trigger.each_row && trigger.has_transition_table())
            return error(SqlState::kFeatureNotSupported,
                         "trigger \"{}\" prevents table \"{}\" from becoming {}", trigger.name,
                         child.name, parent.partition_key ? "a partition" : "an inheritance child")
                .detail(fmt::format(
                    "ROW triggers with transition tables are not supported {}.",
                    parent.partition_key ? "on partitions" : "in inheritance hierarchies"));
    for (const ConstraintDescriptor& check : parent.constraints) {
        if (!check.is_inheritable()) continue;
        if (check.kind == 'n') {
            TRY(check_has_not_null(child, check, parent));
            continue;
        }
        const ConstraintDescriptor* own = find_counterpart(check, parent, child);
        if (!own) return error(kMismatch, "child table is missing constraint \"{}\"", check.name);
        if (!TRY(same_expression(own->check, child, check.check, parent, session)))
            return error(kMismatch,
                         "child table \"{}\" has different definition for check constraint \"{}\"",
                         child.name, check.name);
        TRY(check_constraint_mergeable(*own, child, check, parent, session));
    }
    return {};
}

Error circular_inheritance(const RelationDescriptor& parent, const RelationDescriptor& child) {
    return Error(SqlState::kDuplicateTable, "circular inheritance not allowed")
        .detail(fmt::format("\"{}\" is already a child of \"{}\".", parent.name, child.name));
}

Status inherit_constraints(RelationDescriptor& table, StatementContext& context) {
    std::set<Oid> merged;
    for (Oid oid : table.parents) {
        const RelationPtr parent = context.catalog().relation(oid);
        for (const ConstraintDescriptor& check : parent->constraints) {
            if (!check.is_inheritable()) continue;
            if (check.kind == 'n') {
                TRY(inherit_not_null(table, check, *parent, context));
                continue;
            }
            if (const auto own =
                    std::ranges::find(table.constraints, check.name, &ConstraintDescriptor::name);
                own != table.constraints.end()) {
                // A new table enforces an inherited constraint if any of its parents does.
                if (!own->is_local && !check.not_enforced && !context.catalog().relation(table.oid))
                    own->not_enforced = false, own->validated = true;
                TRY(check_constraint_mergeable(*own, table, check, *parent, context));
                if (own->is_local && !context.catalog().relation(table.oid) &&
                    merged.insert(own->oid).second)
                    report_merged_check(own->name, context);
                if (table.partition_bound) own->is_local = false;
                continue;
            }
            ConstraintDescriptor& copy = table.constraints.emplace_back(check);
            copy.oid = TRY(context.new_oid());
            copy.is_local = false;
            // A new table has no rows yet.
            copy.validated |= !copy.not_enforced && !context.catalog().relation(table.oid);
            copy.comment.clear();
            copy.check = renumbered(check.check, *parent, table);
            for (std::int16_t& number : copy.columns)
                number = table.find_column(parent->column(number).name)->number;
        }
    }
    return {};
}

void report_merges(const std::vector<RelationPtr>& before, StatementContext& context) {
    const Catalog& catalog = context.catalog();
    // Returns a child once for each definition that it receives while it already has one.
    const auto merging = [&](const auto& has) {
        std::set<Oid> gained;
        for (const RelationPtr& table : before)
            if (!has(*table)) gained.insert(table->oid);
        std::vector<std::string> names;
        if (!gained.contains(before.front()->oid)) return names;
        for (const RelationPtr& table : before) {
            bool is_merged = !gained.contains(table->oid);
            for (const Oid parent : table->parents)
                if (gained.contains(parent) && std::exchange(is_merged, true))
                    names.push_back(table->name);
        }
        return names;
    };
    const RelationPtr root = catalog.relation(before.front()->oid);
    for (const ColumnDescriptor& column :
         std::span(root->columns).subspan(before.front()->columns.size()))
        for (const std::string& child :
             merging([&](const auto& table) { return table.find_column(column.name); }))
            context.notice(Severity::kNotice,
                           "merging definition of column \"{}\" for child \"{}\"", column.name,
                           child);
    for (const ConstraintDescriptor& check : root->constraints) {
        if (check.kind != 'c' || check.no_inherit) continue;
        const auto has_check = [&](const auto& table) { return table.find_constraint(check.name); };
        for (std::size_t count = merging(has_check).size(); count > 0; --count)
            report_merged_check(check.name, context);
    }
}

Status ChildTableBuilder::add_parent(const ast::RelationName& name) {
    return add_columns(*TRY(lock_parent(name, table_, context_)));
}

Status ChildTableBuilder::become_partition(const ast::RelationName& name,
                                           const ast::PartitionBound& bound) {
    RelationPtr parent = TRY(find_relation(name, context_));
    TRY(require_owner(*parent, context_));
    const bool is_automatic = parent->oid == context_.growing_table();
    if (!is_automatic) parent = TRY(lock_table(name, RelationLockMode::kAccessExclusive, context_));
    if (!parent->partition_key)
        return error(SqlState::kInvalidObjectDefinition, "\"{}\" is not partitioned", parent->name);
    TRY(check_same_persistence(table_, *parent, "create"));
    if (!is_automatic) TRY(require_unused(*parent, "CREATE TABLE .. PARTITION OF", context_));
    table_.partition_bound = TRY(validate_partition_bound(bound, table_.name, *parent, context_));
    // A function in the bound may have run DDL.
    if (!context_.catalog().schema(table_.schema))
        return Error(SqlState::kUndefinedObject, "referenced schema was concurrently dropped");
    return add_columns(*parent);
}

Status ChildTableBuilder::add_columns(const RelationDescriptor& parent) {
    table_.parents.push_back(parent.oid);
    for (const ColumnDescriptor& column : parent.columns) {
        if (column.dropped) continue;
        if (const ColumnDescriptor* known = table_.find_column(column.name)) {
            context_.notice(Severity::kNotice,
                            "merging multiple inherited definitions of column \"{}\"", column.name);
            TRY(check_same_type(*known, column, "inherited column", context_.catalog()));
            TRY(check_same_storage(*known, column, "inherited column"));
            continue;
        }
        if (table_.columns.size() >= kMaxColumns) return too_many_columns();
        table_.columns.push_back({table_.next_column++, column.name, column.type});
        table_.columns.back().is_local = false;
        table_.columns.back().collation = column.collation;
        table_.columns.back().storage = column.storage;
    }
    return {};
}

Status ChildTableBuilder::complete_columns(std::span<const std::int16_t> null_defaults) {
    for (ColumnDescriptor& column : table_.columns)
        TRY(complete(column, std::ranges::count(null_defaults, column.number) > 0));
    return {};
}

Status ChildTableBuilder::complete(ColumnDescriptor& column, bool has_null_default) {
    const bool has_own = column.default_value || column.generated;
    std::optional<char> generated;  // of the parents so far
    for (Oid parent : table_.parents) {
        const ColumnDescriptor* source =
            context_.catalog().relation(parent)->find_column(column.name);
        if (!source) continue;
        ColumnDescriptor given = TRY(inherited_column(*source, context_));
        given.default_value =
            renumbered(given.default_value, *context_.catalog().relation(parent), table_);
        if (std::exchange(generated, given.generated).value_or(given.generated) != given.generated)
            return error(SqlState::kDatatypeMismatch,
                         "inherited column \"{}\" has a generation conflict", column.name);
        if (!column.storage) column.storage = given.storage;
        TRY(check_same_storage(given, column, "column"));
        TRY(column.is_local ? check_same_compression(given, column)
                            : check_same_compression(column, given));
        if (!column.compression) column.compression = given.compression;
        if (has_own && given.generated && !column.generated)
            return error(SqlState::kInvalidColumnDefinition,
                         "column \"{}\" inherits from generated column but specifies {}",
                         column.name, column.identity ? "identity" : "default");
        if (has_own && column.generated && !given.generated)
            return error(SqlState::kInvalidColumnDefinition,
                         "child column \"{}\" specifies generation expression", column.name)
                .hint("A child table column cannot be generated unless its parent column is.");
        if (has_own) TRY(check_same_generation(column, given, SqlState::kInvalidColumnDefinition));
        if (has_own || !given.default_value || (has_null_default && !given.generated)) continue;
        if (column.default_value && (!TRY(same_expression(column.default_value, table_,
                                                          given.default_value, table_, context_)) ||
                                     column.generated != given.generated))
            return error(SqlState::kInvalidColumnDefinition,
                         "column \"{}\" inherits conflicting {}", column.name,
                         given.generated ? "generation expressions" : "default values")
                .hint(fmt::format("To resolve the conflict, specify a {} explicitly.",
                                  given.generated ? "generation expression" : "default"));
        column.generated = given.generated;
        column.default_value = given.default_value;
        column.default_oid = given.default_oid;
    }
    return {};
}

}  // namespace aerolith
