#include "ddl/indexes/user_classes.h"

#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {

Status check_class_accepts(const OperatorClassDescriptor& chosen, Type type) {
    const Oid base = base_type(type).oid;
    if (base == chosen.type || (base == type_oid::kVarchar && chosen.type == type_oid::kText))
        return {};
    return error(SqlState::kDatatypeMismatch, "operator class \"{}\" does not accept data type {}",
                 chosen.name, format_type({type.oid}));
}

Status accept_user_class(const IndexColumn& column, const IndexDescriptor& index,
                         StatementContext& context) {
    const auto chosen =
        context.catalog().objects<OperatorClassDescriptor>().find(column.user_class);
    TRY(check_class_accepts(*chosen, column.type));
    const bool is_ordered = index.method == "btree" || index.method == "hash" ||
                            index.method == "gist" || index.method == "spgist";
    if (!is_ordered || (index.unique && !(type_info(chosen->type).encode_key &&
                                          has_built_in_equality(*chosen, context.catalog()))))
        return not_supported(fmt::format("{} index with the user-defined operator class \"{}\"",
                                         is_ordered ? "a unique" : "an", chosen->name))
            .hint("Index an expression whose built-in order is the one that the class defines.");
    context.notice(Severity::kWarning, fmt::format("the index supports the built-in operators of "
                                                   "type {}, not those of operator class \"{}\"",
                                                   format_type({chosen->type}), chosen->name));
    return {};
}

}  // namespace aerolith
