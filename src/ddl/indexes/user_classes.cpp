#include "ddl/indexes/user_classes.h"

#include "catalog/key_equality.h"
#include "types/range/range_type_info.h"
#include "types/range/user_order.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {

bool class_accepts(const OperatorClassDescriptor& chosen, Type type) {
    constexpr Oid kCidr = 650, kInet = 869;
    const TypeInfo& base = type_info(base_type(type).oid);
    switch (chosen.type) {
        case type_oid::kText:
            return base.oid == chosen.type || base.oid == type_oid::kVarchar;
        case kInet:
            return base.oid == chosen.type || base.oid == kCidr;
        case type_oid::kAnyElement:
            return true;
        case type_oid::kAnyArray:
            return base.is_array();
        case type_oid::kRecord:
            return base.kind == 'c';
        case kAnyEnum:
            return base.kind == 'e';
        case kAnyRange:
            return base.kind == 'r';
        case kAnyMultirange:
            return base.kind == 'm';
        default:
            return base.oid == chosen.type || type.oid == chosen.type;
    }
}

Status check_class_accepts(const OperatorClassDescriptor& chosen, Type type) {
    if (class_accepts(chosen, type)) return {};
    return error(SqlState::kDatatypeMismatch, "operator class \"{}\" does not accept data type {}",
                 chosen.name, format_type({type.oid}));
}

void choose_opaque_columns(IndexDescriptor& index, bool excludes, const Catalog& catalog) {
    const auto needs_function = [&](const IndexColumn& column) {
        if (contains_user_order(column.type.oid))
            return index.unique || !is_user_ordered_range(column.type.oid) ||
                   column.form != IndexColumn::Form::kSpatial ||
                   (index.method == "btree" && !excludes);
        const auto chosen = catalog.objects<OperatorClassDescriptor>().find(column.user_class);
        if (!chosen || excludes) return false;
        // A deferrable key is not `unique`, and always has the default class.
        const bool may_be_key = index.unique || (chosen->is_default && index.method == "btree");
        return index.method == "gin" || (may_be_key && !(type_info(column.type.oid).encode_key &&
                                                         has_built_in_equality(*chosen, catalog)));
    };
    const bool all = index.method == "gin" && std::ranges::any_of(index.columns, needs_function);
    for (IndexColumn& column : index.columns)
        if (all || needs_function(column)) column.form = IndexColumn::Form::kOpaque;
}

void warn_of_unused_classes(const IndexDescriptor& index, StatementContext& context) {
    for (const IndexColumn& column : index.columns) {
        if (is_opaque(column))
            return context.notice(
                Severity::kWarning,
                fmt::format(
                    "queries will not search the index {}because of a user-defined operator class",
                    &column == index.columns.data() ? "" : "by all of its columns "));
        if (const auto chosen =
                context.catalog().objects<OperatorClassDescriptor>().find(column.user_class))
            context.notice(Severity::kWarning,
                           fmt::format("the index supports the built-in operators of type {}, not "
                                       "those of operator class \"{}\"",
                                       format_type({chosen->type}), chosen->name));
    }
}

}  // namespace aerolith
