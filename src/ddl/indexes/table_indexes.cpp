// Keys and other indexes of a table.
#include <fmt/ranges.h>

#include "catalog/built_in_classes.h"
#include "catalog/index_methods.h"
#include "catalog/index_names.h"
#include "catalog/key_equality.h"
#include "catalog/key_forms.h"
#include "catalog/operator_classes/operator_class.h"
#include "catalog/option_prefixes.h"
#include "catalog/spatial/spatial_class.h"
#include "catalog/system_columns.h"
#include "catalog/user_index_methods.h"
#include "ddl/access/authorize.h"
#include "ddl/extensions/extension.h"
#include "ddl/indexes/built_in_methods.h"
#include "ddl/indexes/exclusion_operators.h"
#include "ddl/objects/definitions.h"
#include "ddl/objects/operator_family.h"
#include "ddl/objects/tablespace.h"
#include "ddl/objects/user_classes.h"
#include "ddl/sharding/storage_id.h"
#include "ddl/tables/generated_names.h"
#include "ddl/tables/not_null.h"
#include "ddl/tables/storage_clauses.h"
#include "ddl/tables/table_builder.h"
#include "ddl/tables/virtual_column_rules.h"
#include "functions/type_functions.h"
#include "types/range/user_order.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

std::string joined_names(const IndexDescriptor& index) {
    return fmt::to_string(fmt::join(index.attribute_names, "_"));
}

bool is_brin_class_option(std::string_view option, std::string_view name) {
    if (name.ends_with("_minmax_multi_ops")) return option == "values_per_range";
    return name.ends_with("_bloom_ops") &&
           (option == "n_distinct_per_range" || option == "false_positive_rate");
}

/// Returns the name that determines the options of the column's class. A user-defined BRIN class has the options of the
/// built-in classes whose options function it uses.
std::string_view name_for_options(const IndexColumn& column, std::string_view name,
                                  const Catalog& catalog) {
    constexpr int kBrinOptionsFunction = 5;
    const auto chosen = operator_class_by_oid(column.user_class, catalog);
    const TypeFunction* options =
        chosen ? find_type_function(class_member(*chosen, true, kBrinOptionsFunction, catalog))
               : nullptr;
    if (options && options->name == "brin_bloom_options") return "brin_bloom_ops";
    return options && options->name == "brin_minmax_multi_options" ? "brin_minmax_multi_ops" : name;
}

/// The options of operator classes size the summaries in PostgreSQL's GiST and BRIN indexes. They have no effect, since
/// our indexes store whole values.
Status check_class_options(ast::List<ast::Option> options, const IndexDescriptor& index,
                           std::string_view name) {
    constexpr SqlState kState = SqlState::kInvalidParameterValue;
    constexpr int kLongestSignature = 2024, kMaxRanges = 252;
    const bool has_ranges = name == "gist__int_ops";
    for (const ast::Option& option : options) {
        if (index.method == "brin" && is_brin_class_option(option.name, name)) continue;
        if (index.method != "gist") return error(kState, "operator class {} has no options", name);
        if (option.name != (has_ranges ? "numranges" : "siglen"))
            return error(kState, "unrecognized parameter \"{}\"", option.name);
        if (&option != &options[0])
            return error(kState, "parameter \"{}\" specified more than once", option.name);
        const std::string value = TRY(option_value(option));
        TRY(check_integer_option(option.name, value, 1,
                                 has_ranges ? kMaxRanges : kLongestSignature));
    }
    return {};
}

/// Keeps the operator class options of the index's last column, for its definition.
void keep_class_options(const ast::IndexElement& element, IndexDescriptor& index) {
    for (const ast::Option& option : element.class_options)
        index.options.push_back(fmt::format("{}{}={}",
                                            class_option_prefix(index.columns.size() - 1),
                                            option.name, option_text(option)));
}

bool can_store_included(const IndexDescriptor& index) {
    return !index.included.empty() && !index.primary;
}

Status check_method(const IndexDescriptor& index, bool unique = false) {
    const IndexMethod& method = method_of(index);
    auto refused = [&](std::string_view what) {
        return error(SqlState::kFeatureNotSupported, "access method \"{}\" does not support {}",
                     index.method, what);
    };
    if (unique && !method.can_unique) return refused("unique indexes");
    if (!index.included.empty() && !method.can_include) return refused("included columns");
    if (index.columns.size() > 1 && !method.can_multi_column) return refused("multicolumn indexes");
    if (method.can_order) return {};
    for (const IndexColumn& column : index.columns) {
        if (column.descending) return refused("ASC/DESC options");
        if (column.nulls_first) return refused("NULLS FIRST/LAST options");
    }
    return {};
}

Status check_has_order(Type type) {
    const TypeInfo& base = type_info(base_type(type).oid);
    const bool is_container = base.is_array() || base.kind == 'c' || base.category == 'R';
    if (type_info(type.oid).encode_key || (is_container && contains_user_order(type.oid)))
        return {};
    return no_default_class(type.oid, "btree");
}

bool is_unordered_spatial(Oid type) {
    const SpatialClass* spatial = spatial_class_of(type);
    return spatial && spatial->is_unordered;
}

/// GiST, SP-GiST and bloom are implemented as ordered indexes, for the types that PostgreSQL supports with them.
Status check_takes_type(const IndexDescriptor& index, Type type, bool has_class,
                        StatementContext& context) {
    if (is_user_ordered_range(type.oid)) return {};
    if (index.method == "brin" && type_info(base_type(type).oid).name == "box" &&
        is_unordered_spatial(type.oid))
        return {};
    if (index.method != "gist" && index.method != "spgist" && index.method != "bloom")
        return check_has_order(type);
    const TypeInfo& info = type_info(base_type(type).oid);
    if (index.method != "bloom" && is_unordered_spatial(info.oid)) return {};
    if (!info.encode_key)
        return not_supported(
            fmt::format("access method \"{}\" for type {}", index.method, format_type({type.oid})));
    if (index.method != "gist" || has_class || info.category == 'R' || info.category == 'U' ||
        has_extension("btree_gist", context))
        return {};
    return no_default_class(type.oid, "gist");
}

/// Returns true, and stores no name, if `name` selects the default class that an installed extension has for the type.
bool accept_default_extension_class(IndexColumn& part, const IndexDescriptor& index,
                                    std::string_view name, StatementContext& context) {
    const OperatorClass* added = find_extension_class(
        {.type = part.type, .operator_class = std::string(name)}, index.method);
    const bool is_default = added && added->is_default &&
                            has_extension(added->extension, context) &&
                            added == find_extension_class({.type = part.type}, index.method);
    if (is_default) part.operator_class.clear();
    return is_default;
}

Status check_period_column(const IndexDescriptor& index, const RelationDescriptor& table) {
    const ColumnDescriptor& period = table.column(index.columns.back().number);
    if (type_info(base_type(period.type).oid).category == 'R') return {};
    return error(SqlState::kDatatypeMismatch,
                 "column \"{}\" in WITHOUT OVERLAPS is not a range or multirange type",
                 period.name);
}

/// Turns a key into a temporal one, which is checked like EXCLUDE USING gist (a WITH =, ..., period WITH &&).
Status make_key_temporal(ConstraintDescriptor& key, IndexDescriptor& index,
                         const RelationDescriptor& table, StatementContext& context) {
    TRY(check_period_column(index, table));
    if (index.columns.size() < 2)
        return Error(SqlState::kSyntaxError,
                     "constraint using WITHOUT OVERLAPS needs at least two columns");
    index.method = "gist";
    index.unique = false;
    for (const IndexColumn& column : index.columns)
        TRY(check_takes_type(index, column.type, false, context));
    key.has_period = true;
    key.operators.assign(index.columns.size() - 1, "=");
    key.operators.emplace_back("&&");
    return {};
}

}  // namespace

Status TableBuilder::add_key(const ast::Constraint& syntax, std::string_view column) {
    bool primary = syntax.kind == ast::ConstraintKind::kPrimaryKey;
    if (!syntax.index_name.empty())
        return Error(SqlState::kFeatureNotSupported, "cannot use an existing index in CREATE TABLE")
            .at(syntax.location);
    if (primary && table_.primary_key()) {
        return error(SqlState::kInvalidTableDefinition,
                     "multiple primary keys for table \"{}\" are not allowed", table_.name)
            .at(syntax.location);
    }
    std::vector<std::string> names;
    if (!column.empty() && syntax.columns.empty()) names.emplace_back(column);
    for (const ast::Identifier& name : syntax.columns) names.emplace_back(name.name);
    IndexDescriptor index;
    index.oid = TRY(context_.new_oid());
    index.storage = TRY(new_storage_id(table_, context_));
    // A deferrable key may be violated temporarily, so it is checked later, like a foreign key.
    index.unique = !syntax.deferrable;
    index.primary = primary;
    index.nulls_not_distinct = syntax.nulls_not_distinct;
    index.tablespace =
        TRY(initial_tablespace(syntax.tablespace, table_.partition_key.has_value(), context_));
    index.options = TRY(index_storage({syntax.with_options, syntax.tablespace, {}}, context_));
    ConstraintDescriptor constraint;
    for (std::size_t i = 0; i < names.size(); ++i) {
        int location = i < syntax.columns.size() ? syntax.columns[i].location : syntax.location;
        ColumnDescriptor* part = TRY(column_named(names[i], location));
        if (std::ranges::find(constraint.columns, part->number) != constraint.columns.end()) {
            return error(SqlState::kDuplicateColumn, "column \"{}\" appears twice in {} constraint",
                         names[i], primary ? "primary key" : "unique")
                .at(location);
        }
        const Oid user_class = syntax.has_period
                                   ? kInvalidOid
                                   : TRY(user_class_of_column({}, "btree", part->type, context_));
        if (!user_class) TRY(check_has_order(part->type));
        if (primary) TRY(require_not_null(table_, part->number, context_));
        constraint.columns.push_back(part->number);
        index.columns.push_back(
            {.number = part->number, .type = part->type, .user_class = user_class});
    }
    for (const ast::Identifier& name : syntax.including)
        index.included.push_back(TRY(column_named(name.name, name.location))->number);
    index.stores_included = can_store_included(index);
    TRY(check_none_virtual(table_, constraint.columns,
                           primary ? "primary keys" : "unique constraints"));
    if (syntax.has_period) TRY(make_key_temporal(constraint, index, table_, context_));
    if (is_new() && syntax.name.empty() && !primary && find_same_key(index, syntax)) return {};
    if (is_new() && primary) TRY(remove_same_key(index, syntax));
    TRY(choose_forms(index, constraint.operators));
    if (syntax.name.empty()) unnamed_keys_.push_back(index.oid);
    index.attribute_names = index_attribute_names(index, table_);
    index.name = !syntax.name.empty() ? std::string(syntax.name)
                 : primary
                     ? choose_name(table_.name, "", "pkey", table_.schema, context_, own_names())
                     : choose_name(table_.name, joined_names(index), "key", table_.schema, context_,
                                   own_names());
    constraint.kind = primary ? 'p' : 'u';
    constraint.deferrable = syntax.deferrable;
    constraint.deferred = syntax.initially_deferred;
    return add_with_index(std::move(constraint), std::move(index),
                          primary ? "PRIMARY KEY" : "UNIQUE");
}

/// CREATE TABLE creates a single index for equivalent constraints, as in PRIMARY KEY UNIQUE.
const IndexDescriptor* TableBuilder::find_same_key(const IndexDescriptor& index,
                                                   const ast::Constraint& syntax) const {
    for (const ConstraintDescriptor& key : table_.constraints) {
        if (key.kind != 'p' && key.kind != 'u') continue;
        const IndexDescriptor* other = table_.find_index(key.index);
        if (std::ranges::equal(key.columns, index.columns, {}, {}, &IndexColumn::number) &&
            other->included == index.included && key.has_period == syntax.has_period &&
            other->nulls_not_distinct == index.nulls_not_distinct &&
            key.deferrable == syntax.deferrable && key.deferred == syntax.initially_deferred)
            return other;
    }
    return nullptr;
}

Status TableBuilder::remove_same_key(const IndexDescriptor& index, const ast::Constraint& syntax) {
    const IndexDescriptor* same = find_same_key(index, syntax);
    if (!same || std::ranges::count(unnamed_keys_, same->oid) == 0) return {};
    const Oid oid = same->oid;
    TRY(context_.store().release_name(ObjectClass::kRelation, table_.schema, same->name));
    std::erase_if(table_.constraints, [&](const auto& key) { return key.index == oid; });
    std::erase_if(table_.indexes, [&](const auto& each) { return each.oid == oid; });
    return {};
}

Status TableBuilder::add_with_index(ConstraintDescriptor constraint, IndexDescriptor index,
                                    std::string_view words) {
    constraint.oid = index.constraint = TRY(context_.new_oid());
    constraint.name = index.name;
    constraint.index = index.oid;
    TRY(require_create(table_.schema, context_));
    TRY(claim_relation_name(table_.schema, index.name, index.oid, context_));
    TRY(constraint_name(index.name, {}, {}));
    context_.notice(Severity::kDebug, "{} {} will create implicit index \"{}\" for table \"{}\"",
                    is_new() ? "CREATE TABLE /" : "ALTER TABLE / ADD", words, index.name,
                    table_.name);
    const auto position = index.primary ? table_.indexes.begin() : table_.indexes.end();
    table_.indexes.insert(position, std::move(index));
    table_.constraints.push_back(std::move(constraint));
    return {};
}

/// An exclusion constraint that uses only = is a unique index (possibly partial or on expressions) with its own error
/// messages. Others are checked like foreign keys: see executor/foreign_keys/exclusion.h.
Status TableBuilder::add_exclusion(const ast::Constraint& syntax) {
    IndexDescriptor index;
    if (!syntax.access_method.empty())
        index.method = base_index_method(syntax.access_method, context_.catalog());
    index.options =
        TRY(index_storage({syntax.with_options, syntax.tablespace, index.method}, context_));
    index.tablespace =
        TRY(initial_tablespace(syntax.tablespace, table_.partition_key.has_value(), context_));
    if (!kind_of(index).is_ordered || index.method == "brin")
        return error(SqlState::kFeatureNotSupported,
                     "access method \"{}\" does not support exclusion constraints", index.method);
    index.oid = TRY(context_.new_oid());
    index.storage = TRY(new_storage_id(table_, context_));
    ConstraintDescriptor constraint;
    constraint.deferrable = syntax.deferrable || syntax.initially_deferred;
    constraint.deferred = syntax.initially_deferred;
    for (const ast::ExclusionElement& exclusion : syntax.exclusions) {
        index.columns.push_back(TRY(index_column(exclusion.element, index, syntax.access_method)));
        keep_class_options(exclusion.element, index);
        constraint.operators.emplace_back(
            TRY(stored_exclusion_operator(exclusion.operator_name, index, context_)));
        if (index.columns.back().number != 0)
            constraint.columns.push_back(index.columns.back().number);
        add_attribute_name(index, index_part_name(exclusion.element));
    }
    for (const ast::Identifier& name : syntax.including) {
        index.included.push_back(TRY(column_named(name.name, name.location))->number);
        add_attribute_name(index, name.name);
    }
    index.stores_included = can_store_included(index);
    TRY(check_method(index));
    if (syntax.where) TRY(add_predicate(index, *syntax.where));
    TRY(choose_forms(index, constraint.operators));
    index.unique =
        !constraint.deferrable && std::ranges::none_of(index.columns, is_opaque) &&
        std::ranges::count(constraint.operators, "=") == std::ssize(index.columns) &&
        std::ranges::count(index.columns, IndexColumn::Form::kSpatial, &IndexColumn::form) == 0;
    if (index.unique) {
        constraint.operators.clear();
    } else {
        constraint.columns = TRY(columns_read_by(index));
    }
    index.name = syntax.name.empty() ? choose_name(table_.name, joined_names(index), "excl",
                                                   table_.schema, context_, own_names())
                                     : std::string(syntax.name);
    constraint.kind = 'x';
    return add_with_index(std::move(constraint), std::move(index), "EXCLUDE");
}

bool can_key_rows(const IndexDescriptor& index) {
    return index.primary && index.unique && !has_opaque_unique_key(index) &&
           std::ranges::none_of(index.columns, has_collated_keys);
}

void TableBuilder::place_rows() {
    for (IndexDescriptor& index : table_.indexes) {
        if (!can_key_rows(index)) continue;
        index.storage = table_.storage;
        table_.key_columns.clear();
        for (const IndexColumn& column : index.columns) table_.key_columns.push_back(column.number);
    }
}

Result<IndexColumn> TableBuilder::index_column(const ast::IndexElement& element,
                                               const IndexDescriptor& index,
                                               std::string_view method) {
    if (!user_access_method(method, context_.catalog())) method = index.method;
    IndexColumn part;
    if (element.expr) {
        part = TRY(index_expression(element));
    } else if (const ColumnDescriptor* column = table_.find_column(element.column)) {
        part = {column->number, nullptr, column->type};
    } else if (find_system_column(element.column)) {
        return Error(SqlState::kFeatureNotSupported,
                     "index creation on system columns is not supported");
    } else {
        return undefined_column(element.column).at(element.location);
    }
    if (!element.collation.empty())
        part.collation = TRY(key_collation(element.collation, part.type, context_));
    part.descending = element.direction == ast::SortDirection::kDescending;
    part.nulls_first = element.nulls == ast::NullsOrder::kDefault
                           ? part.descending
                           : element.nulls == ast::NullsOrder::kFirst;
    const std::string_view name =
        element.operator_class.empty() ? std::string_view() : element.operator_class.base();
    part.user_class =
        TRY(user_class_of_column(element.operator_class, method, part.type, context_));
    if (part.user_class && element.operator_class.qualified())
        TRY(require_schema_usage(QualifiedName(element.operator_class).schema, context_));
    TRY(check_class_options(element.class_options, index,
                            name_for_options(part, name, context_.catalog())));
    TRY(accept_column(part, index, name));
    return part;
}

std::vector<std::string> TableBuilder::exclusion_operators(const IndexDescriptor& index) const {
    const auto key = std::ranges::find(table_.constraints, index.oid, &ConstraintDescriptor::index);
    if (key != table_.constraints.end() && key->has_period) return key->operators;
    if (!table_.excludes(index)) return {};
    return index.unique ? std::vector<std::string>(index.columns.size(), "=") : key->operators;
}

Status TableBuilder::check_exclusion_operators(const IndexDescriptor& index) {
    if (const ConstraintDescriptor* key = table_.constraint_of(index); key && key->kind != 'x') {
        if (key->has_period) TRY(check_period_column(index, table_));
        for (const IndexColumn& column : index.columns)
            if (!column.user_class) TRY(check_has_order(column.type));
    }
    for (const ConstraintDescriptor& constraint : table_.constraints)
        for (std::size_t i = 0; constraint.index == index.oid && i < constraint.operators.size();
             ++i)
            TRY(check_excluding(constraint.operators[i], index.columns[i], context_));
    return {};
}

Status TableBuilder::accept_column(IndexColumn& part, const IndexDescriptor& index,
                                   std::string_view name) {
    if (part.user_class)
        return check_class_accepts(*operator_class_by_oid(part.user_class, context_.catalog()),
                                   part.type, context_.catalog());
    return method_of(index).kind->accept_column(part, index, name, context_);
}

Status accept_inverted_column(IndexColumn& part, const IndexDescriptor& index,
                              std::string_view name, StatementContext& context) {
    if (accept_default_extension_class(part, index, name, context)) return {};
    part.operator_class = name;
    const DatabaseDescriptor& database = *context.catalog().databases().at(context.database());
    const OperatorClass* found = TRY(operator_class_in(database, part, index.method));
    if (found->is_default) part.operator_class.clear();
    return {};
}

Status accept_ordered_column(IndexColumn& part, const IndexDescriptor& index, std::string_view name,
                             StatementContext& context) {
    if (accept_default_extension_class(part, index, name, context)) return {};
    const IndexColumn named{.type = part.type, .operator_class = std::string(name)};
    const OperatorClass* gist = find_extension_class(named, "gist");
    if (!name.empty() && gist && gist->terms)
        return accept_inverted_column(part, index, name, context);
    if (!name.empty() && !name.ends_with("_ops") && !find_extension_class(named, index.method))
        return no_such_class(name, "btree");
    TRY(check_takes_type(index, part.type, !name.empty(), context));
    // Strings are ordered bytewise anyway, so these classes only affect the printed definition.
    if (name == "text_pattern_ops" || name == "varchar_pattern_ops" ||
        name == "bpchar_pattern_ops") {
        const Oid type = base_type(part.type).oid;
        if (type_info(type).category != 'S') return class_rejects_type(name, type);
        part.operator_class = name;
    }
    if (const OperatorClass* added = find_extension_class(named, index.method);
        added && !added->is_default)
        part.operator_class = name;
    if (index.method == "brin" &&
        (name.ends_with("_minmax_multi_ops") || name.ends_with("_bloom_ops")))
        part.operator_class = name;
    // Without its class, the printed definition of such an index would be rejected.
    if (index.method == "gist" && type_info(base_type(part.type).oid).category != 'R')
        part.operator_class = name;
    if (is_unordered_spatial(part.type.oid) && !find_extension_class(named, index.method))
        part.operator_class.clear();
    return {};
}

Result<IndexDescriptor> TableBuilder::make_index(const ast::CreateIndexStatement& syntax) {
    IndexDescriptor index;
    if (!syntax.access_method.empty())
        index.method = base_index_method(syntax.access_method, context_.catalog());
    if (index.method == "rtree") {
        context_.notice(Severity::kNotice,
                        "substituting access method \"gist\" for obsolete method \"rtree\"");
        index.method = "gist";
    }
    index.options = TRY(index_storage({syntax.options, syntax.tablespace, index.method}, context_));
    index.oid = TRY(context_.new_oid());
    index.storage = TRY(new_storage_id(table_, context_));
    index.unique = syntax.unique;
    index.tablespace =
        TRY(initial_tablespace(syntax.tablespace, table_.partition_key.has_value(), context_));
    index.nulls_not_distinct = syntax.nulls_not_distinct;
    for (const ast::IndexElement& element : syntax.elements) {
        index.columns.push_back(TRY(index_column(element, index, syntax.access_method)));
        keep_class_options(element, index);
        add_attribute_name(index, index_part_name(element));
    }
    if (syntax.where) TRY(add_predicate(index, *syntax.where));
    for (const ast::IndexElement& element : syntax.including) {
        const ColumnDescriptor* column = table_.find_column(element.column);
        if (!column) return undefined_column(element.column).at(element.location);
        index.included.push_back(column->number);
        add_attribute_name(index, element.column);
    }
    TRY(check_method(index, index.unique));
    if (const auto accept_options = method_of(index).kind->accept_options)
        TRY(accept_options(index, nullptr, context_));
    TRY(choose_forms(index));
    index.stores_included = can_store_included(index);
    if (const std::size_t limit = kind_of(index).max_columns; index.columns.size() > limit)
        return error(SqlState::kTooManyColumns, "cannot use more than {} columns in an index",
                     limit);
    index.name = syntax.name.empty() ? choose_name(table_.name, joined_names(index), "idx",
                                                   table_.schema, context_, own_names())
                                     : std::string(syntax.name);
    return index;
}

}  // namespace aerolith
