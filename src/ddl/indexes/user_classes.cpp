#include "ddl/indexes/user_classes.h"

#include "functions/registry.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {

Oid class_member(const OperatorClassDescriptor& of, bool is_function, int number,
                 const Catalog& catalog) {
    const auto family = catalog.objects<OperatorFamilyDescriptor>().find(of.family);
    for (const auto* members : {&of.members, family ? &family->members : &of.members})
        for (const FamilyMember& each : *members)
            if (each.is_function == is_function && each.number == number && each.left == of.type &&
                each.right == of.type)
                return each.object;
    return kInvalidOid;
}

bool has_built_in_equality(const OperatorClassDescriptor& of, const Catalog& catalog) {
    const OperatorSpec* equals = Registry::instance().find_operator("=", of.type, of.type);
    const Oid member = class_member(of, false, of.method == "btree" ? 3 : 1, catalog);
    const auto own = catalog.operators().find(member);
    return equals && (own ? own->spec.function == equals->function : member == equals->oid);
}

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
    const bool has_order = (index.method == "btree" || index.method == "hash") &&
                           type_info(chosen->type).compare && type_info(chosen->type).encode_key;
    if (!has_order || (index.unique && !has_built_in_equality(*chosen, context.catalog())))
        return not_supported(fmt::format("{} index with the user-defined operator class \"{}\"",
                                         has_order ? "a unique" : "an", chosen->name))
            .hint("Index an expression whose built-in order is the one that the class defines.");
    context.notice(Severity::kWarning, fmt::format("the index supports the built-in operators of "
                                                   "type {}, not those of operator class \"{}\"",
                                                   format_type({chosen->type}), chosen->name));
    return {};
}

}  // namespace aerolith
