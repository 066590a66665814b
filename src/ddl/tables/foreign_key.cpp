#include "catalog/cold_rows.h"
#include "catalog/column_masks.h"
#include "catalog/inheritance.h"
#include "catalog/key_equality.h"
#include "catalog/object_lookup.h"
#include "catalog/system_columns.h"
#include "ddl/access/authorize.h"
#include "ddl/names.h"
#include "ddl/tables/parents.h"
#include "ddl/tables/table_builder.h"
#include "ddl/tables/virtual_column_rules.h"
#include "ddl/utility_binder.h"
#include "planner/bind/resolve.h"
#include "types/text/collation.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

char action_letter(ast::ReferentialAction action) {
    switch (action) {
        case ast::ReferentialAction::kNoAction:
            return 'a';
        case ast::ReferentialAction::kRestrict:
            return 'r';
        case ast::ReferentialAction::kCascade:
            return 'c';
        case ast::ReferentialAction::kSetNull:
            return 'n';
        case ast::ReferentialAction::kSetDefault:
            return 'd';
    }
    return 'a';
}

bool is_unique_over(const RelationDescriptor& table, const IndexDescriptor& index,
                    const std::vector<std::int16_t>& columns) {
    if (!index.unique || table.excludes(index) || !index.valid || index.predicate ||
        index.columns.size() != columns.size())
        return false;
    std::set<std::int16_t> wanted(columns.begin(), columns.end()), has;
    for (const IndexColumn& column : index.columns) has.insert(column.number);
    return wanted == has;
}

/// Returns the temporal key of `table` on `columns`, the last of which must be its period, or null.
const ConstraintDescriptor* temporal_key_over(const RelationDescriptor& table,
                                              const std::vector<std::int16_t>& columns) {
    for (const ConstraintDescriptor& key : table.constraints)
        if (key.has_period && key.kind != 'f' && !key.deferrable &&
            key.columns.back() == columns.back() &&
            std::ranges::is_permutation(key.columns, columns))
            return &key;
    return nullptr;
}

/// An action cannot assign to a generated column.
Status check_actions_assignable(const ConstraintDescriptor& key, const RelationDescriptor& table) {
    const bool updates = key.on_update != 'a' && key.on_update != 'r';
    for (const std::int16_t number : key.columns)
        if (table.column(number).generated &&
            (updates || key.on_delete == 'n' || key.on_delete == 'd'))
            return error(
                SqlState::kSyntaxError,
                "invalid ON {} action for foreign key constraint containing generated column",
                updates ? "UPDATE" : "DELETE");
    return {};
}

Error no_matching_key(const RelationDescriptor& referenced) {
    return error(SqlState::kInvalidForeignKey,
                 "there is no unique constraint matching given keys for referenced table \"{}\"",
                 referenced.name);
}

Status check_logged_reference(const RelationDescriptor& table,
                              const RelationDescriptor& referenced) {
    if (!referenced.unlogged || table.unlogged) return {};
    return Error(SqlState::kInvalidTableDefinition,
                 "constraints on permanent tables may reference only permanent tables");
}

Error period_required() {
    return Error(
        SqlState::kInvalidForeignKey,
        "foreign key must use PERIOD when referencing a primary key using WITHOUT OVERLAPS");
}

Status refuse_deferrable_key(const RelationDescriptor& table, std::vector<std::int16_t> columns) {
    std::ranges::sort(columns);
    for (const ConstraintDescriptor& key : table.constraints) {
        std::vector<std::int16_t> own = key.columns;
        std::ranges::sort(own);
        if ((key.kind != 'p' && key.kind != 'u') || !key.deferrable || own != columns) continue;
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "cannot use a deferrable unique constraint for referenced table \"{}\"",
                     table.name);
    }
    return {};
}

/// Returns whether the role has REFERENCES on the table or on any of its columns.
bool may_reference_part_of(const RelationDescriptor& table, StatementContext& context) {
    const AccessChecker authority = authority_of(context);
    const Oid role = context.current_role();
    return (authority.on(role, table) & privilege::kReferences) ||
           std::ranges::any_of(table.columns, [&](const ColumnDescriptor& column) {
               return !column.dropped &&
                      (authority.on_column(role, table, column.number) & privilege::kReferences);
           });
}

/// Values that are equal under one nondeterministic collation can differ under any other collation.
Status check_key_collations(std::string_view constraint, const ColumnDescriptor& from,
                            const ColumnDescriptor& to, const Catalog& catalog) {
    const auto key_of = [](const ColumnDescriptor& column) {
        return column.collation.empty() ? std::string("default") : column.collation;
    };
    const auto is_deterministic = [&](const ColumnDescriptor& column) {
        const Collation* collation = find_collation(key_of(column));
        return !collation || collation->is_deterministic;
    };
    if (key_of(from) == key_of(to) || (is_deterministic(from) && is_deterministic(to))) return {};
    return error(SqlState::kCollationMismatch,
                 "foreign key constraint \"{}\" cannot be implemented", constraint)
        .detail(fmt::format(
            "Key columns \"{}\" of the referencing table and \"{}\" of the referenced table have "
            "incompatible collations: \"{}\" and \"{}\".  If either collation is "
            "nondeterministic, then both collations have to be the same.",
            from.name, to.name, collation_head(key_of(from), catalog).name,
            collation_head(key_of(to), catalog).name));
}

}  // namespace

Result<std::vector<std::int16_t>> TableBuilder::key_columns(const RelationDescriptor& table,
                                                            ast::List<ast::Identifier> names) {
    std::vector<std::int16_t> numbers;
    for (const ast::Identifier& name : names) {
        const ColumnDescriptor* column = table.find_column(name.name);
        if (!column && find_system_column(name.name))
            return Error(SqlState::kFeatureNotSupported,
                         "system columns cannot be used in foreign keys");
        if (!column)
            return error(SqlState::kUndefinedColumn,
                         "column \"{}\" referenced in foreign key constraint does not exist",
                         name.name);
        numbers.push_back(column->number);
    }
    return numbers;
}

Result<RelationPtr> TableBuilder::referenced_table(const ast::Constraint& syntax) {
    if (syntax.referenced.name == table_.name &&
        (syntax.referenced.schema.empty() ||
         context_.catalog().schema(table_.schema)->name == syntax.referenced.schema)) {
        RelationPtr known = TRY(find_relation(syntax.referenced, context_, true));
        if (!known || known->oid == table_.oid)
            return std::make_shared<const RelationDescriptor>(table_);
    }
    ast::RelationName name = syntax.referenced;
    name.location = -1;
    RelationPtr referenced = TRY(find_relation(name, context_));
    if (referenced->kind != RelationKind::kTable) {
        return error(SqlState::kWrongObjectType, "referenced relation \"{}\" is not a table",
                     referenced->name);
    }
    // Check before a lock request can block others. The key's columns are checked once they are known.
    if (!may_reference_part_of(*referenced, context_)) return permission_denied(*referenced);
    if (referenced->partition_key)
        TRY(lock_with_descendants(referenced->oid, RelationLockMode::kShareRowExclusive, context_));
    referenced = TRY(lock_other_table(name, RelationLockMode::kShareRowExclusive, context_));
    if (table_.temporary != referenced->temporary) {
        return error(SqlState::kInvalidTableDefinition,
                     "constraints on {} tables may reference only {} tables",
                     table_.temporary ? "temporary" : "permanent",
                     table_.temporary ? "temporary" : "permanent");
    }
    if (is_of_another_session(*referenced, context_))
        return Error(
            SqlState::kInvalidTableDefinition,
            "constraints on temporary tables must involve temporary tables of this session");
    TRY(check_logged_reference(table_, *referenced));
    return referenced;
}

namespace {

bool compares_as_is(Oid operand, Oid type) {
    constexpr Oid kCidr = 650, kInet = 869;
    return operand == type || (operand == kInet && type == kCidr) ||
           (operand == type_oid::kText && type == type_oid::kVarchar) ||
           operand == type_oid::kAnyArray || operand == type_oid::kAny;
}

}  // namespace

namespace {

/// The role needs REFERENCES on the table or on each of the columns.
Status check_may_reference(const RelationDescriptor& table,
                           const std::vector<std::int16_t>& columns, StatementContext& context) {
    const AccessChecker authority = authority_of(context);
    const Oid role = context.current_role();
    if (const std::int16_t masked = first_masked(columns, masked_columns(table, role, authority)))
        return mask_forbids("reference", table, masked);
    if (authority.on(role, table) & privilege::kReferences) return {};
    const bool on_all = std::ranges::all_of(columns, [&](std::int16_t number) {
        return authority.on_column(role, table, number) & privilege::kReferences;
    });
    return on_all ? Status() : permission_denied(table);
}

}  // namespace

/// Values of each pair of columns must be comparable.
Status TableBuilder::check_key_types(const ConstraintDescriptor& constraint,
                                     const RelationDescriptor& referenced) {
    UtilityBinder binder(context_.bind_environment());
    for (std::size_t i = 0; i < constraint.columns.size(); ++i) {
        const ColumnDescriptor& from = table_.column(constraint.columns[i]);
        const ColumnDescriptor& to = referenced.column(constraint.referenced_columns[i]);
        auto equals = resolve_operator("=", to.type.oid, from.type.oid, binder.coercer(), -1);
        // The referenced key is looked up as it is: only the referencing value may be converted.
        // The GiST operator classes of a temporal key have no cross-type operators.
        bool as_is = equals.ok() && !constraint.has_period &&
                     compares_as_is(equals->argument_types[0], base_type(to.type).oid);
        bool is_comparable =
            as_is || (equals.ok() && binder.coercer().can_coerce(from.type.oid, to.type.oid,
                                                                 CastContext::kImplicit));
        if (const IndexColumn* key = opaque_key_column(constraint, i, referenced);
            key && key->user_class)
            is_comparable =
                class_equality(*key, context_.catalog()) &&
                binder.coercer().can_coerce(from.type.oid, to.type.oid, CastContext::kImplicit);
        if (is_comparable) {
            TRY(check_key_collations(constraint.name, from, to, context_.catalog()));
            continue;
        }
        return error(SqlState::kDatatypeMismatch,
                     "foreign key constraint \"{}\" cannot be implemented", constraint.name)
            .detail(fmt::format("Key columns \"{}\" of the referencing table and \"{}\" of the "
                                "referenced table are of incompatible types: {} and {}.",
                                from.name, to.name, format_type({from.type.oid}),
                                format_type({to.type.oid})));
    }
    return {};
}

Status TableBuilder::add_foreign_key(const ast::Constraint& syntax, std::string_view column) {
    if (syntax.match == ast::MatchKind::kPartial)
        return Error(SqlState::kFeatureNotSupported, "MATCH PARTIAL not yet implemented")
            .at(syntax.location);
    RelationPtr referenced = TRY(referenced_table(syntax));
    std::vector<RelationPtr> holders = descendants_of(referenced->oid, context_.catalog());
    holders.push_back(referenced);
    for (const RelationPtr& holder : holders)
        if (is_cold(*holder)) return needs_warm_rows("reference", *holder);
    ConstraintDescriptor constraint;
    constraint.oid = TRY(context_.new_oid());
    constraint.kind = 'f';
    constraint.referenced_table = referenced->oid;
    constraint.match_type = syntax.match == ast::MatchKind::kFull ? 'f' : 's';
    constraint.on_delete = action_letter(syntax.on_delete);
    constraint.on_update = action_letter(syntax.on_update);
    constraint.deferrable = syntax.deferrable || syntax.initially_deferred;
    constraint.deferred = syntax.initially_deferred;
    constraint.not_enforced = syntax.enforced == false;
    constraint.validated = (!syntax.not_valid || is_new()) && !constraint.not_enforced;
    constraint.has_period = syntax.has_period;
    if (!column.empty() && syntax.columns.empty())
        constraint.columns.push_back(TRY(column_named(column, -1))->number);
    else
        constraint.columns = TRY(key_columns(table_, syntax.columns));
    for (std::int16_t number : TRY(key_columns(table_, syntax.set_columns))) {
        auto& set = constraint.set_columns;
        if (std::ranges::find(set, number) == set.end()) set.push_back(number);
    }
    for (std::int16_t number : constraint.set_columns) {
        if (std::ranges::find(constraint.columns, number) != constraint.columns.end()) continue;
        return error(SqlState::kInvalidColumnReference,
                     "column \"{}\" referenced in ON DELETE SET action must be part of foreign key",
                     table_.column(number).name);
    }
    if (!syntax.referenced_columns.empty()) {
        constraint.referenced_columns = TRY(key_columns(*referenced, syntax.referenced_columns));
        if (const auto& all = constraint.referenced_columns;
            std::set(all.begin(), all.end()).size() < all.size())
            return Error(SqlState::kInvalidForeignKey,
                         "foreign key referenced-columns list must not contain duplicates");
        bool unique = std::ranges::any_of(referenced->indexes, [&](const auto& index) {
            return is_unique_over(*referenced, index, constraint.referenced_columns);
        });
        if (temporal_key_over(*referenced, constraint.referenced_columns)) {
            if (!unique && !syntax.has_period) return period_required();
        } else if (!unique || syntax.has_period) {
            TRY(refuse_deferrable_key(*referenced, constraint.referenced_columns));
            return no_matching_key(*referenced);
        }
    } else {
        const IndexDescriptor* key = referenced->primary_key();
        if (!key)
            return error(SqlState::kUndefinedObject,
                         "there is no primary key for referenced table \"{}\"", referenced->name);
        const ConstraintDescriptor& primary = *referenced->constraint_of(*key);
        if (primary.has_period != syntax.has_period)
            return primary.has_period ? Error(SqlState::kInvalidForeignKey,
                                              "foreign key uses PERIOD on the referenced table but "
                                              "not the referencing table")
                                      : Error(SqlState::kInvalidForeignKey,
                                              "foreign key uses PERIOD on the referencing table "
                                              "but not the referenced table");
        if (primary.deferrable) {
            return error(SqlState::kObjectNotInPrerequisiteState,
                         "cannot use a deferrable primary key for referenced table \"{}\"",
                         referenced->name);
        }
        for (const IndexColumn& part : key->columns)
            constraint.referenced_columns.push_back(part.number);
    }
    if (syntax.has_period && (constraint.on_update != 'a' || constraint.on_delete != 'a'))
        return error(SqlState::kFeatureNotSupported,
                     "unsupported ON {} action for foreign key constraint using PERIOD",
                     constraint.on_update != 'a' ? "UPDATE" : "DELETE");
    TRY(check_actions_assignable(constraint, table_));
    TRY(check_none_virtual(table_, constraint.columns, "foreign key constraints"));
    TRY(check_may_reference(*referenced, constraint.referenced_columns, context_));
    if (constraint.columns.size() != constraint.referenced_columns.size()) {
        return Error(SqlState::kInvalidForeignKey,
                     "number of referencing and referenced columns for foreign key disagree");
    }
    std::string joined;
    for (std::int16_t number : constraint.columns)
        joined += (joined.empty() ? "" : "_") + table_.column(number).name;
    constraint.name = TRY(constraint_name(syntax.name, joined, "fkey"));
    TRY(check_key_types(constraint, *referenced));
    table_.constraints.push_back(std::move(constraint));
    return {};
}

Status TableBuilder::add_foreign_key(ConstraintDescriptor key) {
    constexpr auto kMode = RelationLockMode::kShareRowExclusive;
    const RelationPtr known = context_.catalog().relation(key.referenced_table);
    // Check before a lock request can block others.
    TRY(check_may_reference(*known, key.referenced_columns, context_));
    TRY(context_.lock_latest(known->oid, kMode));
    if (known->partition_key) TRY(lock_with_descendants(known->oid, kMode, context_));
    const RelationPtr referenced = context_.catalog().relation(known->oid);
    if (!referenced)
        return error(SqlState::kUndefinedTable, "relation \"{}\" does not exist", known->name);
    const auto is_key = [&](const IndexDescriptor& index) {
        return is_unique_over(*referenced, index, key.referenced_columns);
    };
    if (key.has_period ? !temporal_key_over(*referenced, key.referenced_columns)
                       : std::ranges::none_of(referenced->indexes, is_key))
        return no_matching_key(*referenced);
    TRY(check_may_reference(*referenced, key.referenced_columns, context_));
    TRY(check_logged_reference(table_, *referenced));
    TRY(check_key_types(key, *referenced));
    table_.constraints.push_back(std::move(key));
    return {};
}

}  // namespace aerolith
