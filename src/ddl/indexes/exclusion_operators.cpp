#include "ddl/indexes/exclusion_operators.h"

#include "catalog/built_in_classes.h"
#include "catalog/class_members.h"
#include "catalog/native_code.h"
#include "catalog/operator_classes/operator_class.h"
#include "ddl/access/authorize.h"
#include "ddl/catalog/schema_lookup.h"
#include "ddl/extensions/extension.h"
#include "ddl/objects/definitions.h"
#include "ddl/utility_binder.h"
#include "executor/foreign_keys/exclusion.h"
#include "planner/bind/resolve.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

Result<ResolvedScalar> resolve_excluding(std::string_view name, Type type,
                                         StatementContext& context) {
    UtilityBinder binder(context.bind_environment());
    return resolve_operator(name, type.oid, type.oid, binder.coercer(), -1);
}

Error not_commutative(std::string_view name) {
    return error(SqlState::kWrongObjectType, "operator {} is not commutative", name)
        .detail("Only commutative operators can be used in exclusion constraints.");
}

Status check_commutative_name(std::string_view name) {
    if (name == "=" || name == "<>" || name == "&&" || name == "-|-" || name == "~=") return {};
    return not_commutative(name);
}

/// Returns the entry of ConstraintDescriptor::operators for a column with a user-defined class.
Result<std::string> class_entry(const ast::ObjectName& written, const IndexColumn& column,
                                StatementContext& context) {
    const Catalog& catalog = context.catalog();
    const auto chosen = operator_class_by_oid(column.user_class, catalog);
    const OperatorSpec* op =
        exact_operator(QualifiedName(written), chosen->type, chosen->type, context);
    if (!op) TRY(resolve_excluding(operator_text(written), column.type, context));
    const std::string name =
        fmt::format("{0}({1},{1})", written.base(), display_type_name(chosen->type, context));
    if (op) {
        const auto own = catalog.operators().find(op->oid);
        if (own ? own->descriptor.commutator !=
                      OperatorName{own->descriptor.schema, own->descriptor.name}
                : op->name != "*=" && !check_commutative_name(op->name).ok())
            return not_commutative(name);
        // The name alone denotes an operator of the column's type.
        const bool needs_strategy =
            own || op->name == "*=" || !shares_built_in_order(column.type.oid, chosen->type);
        for (const FamilyMember& member : members_of_class(*chosen, catalog))
            if (!member.is_function && !member.sort_family && member.object == op->oid)
                return needs_strategy ? fmt::format("{}{}", kClassStrategy, member.number)
                                      : std::string(op->name);
    }
    const auto family = catalog.objects<OperatorFamilyDescriptor>().find(chosen->family);
    return error(SqlState::kWrongObjectType,
                 "operator {} is not a member of operator family \"{}\"", name,
                 family ? family->name : chosen->name)
        .detail(
            "The exclusion operator must be related to the index operator class for the "
            "constraint.");
}

}  // namespace

const OperatorSpec* extension_operator_of(std::string_view name, const IndexColumn& column,
                                          std::string_view method, CatalogView& session) {
    const Catalog& catalog = session.catalog();
    const Oid type = base_type(column.type).oid;
    Oid schema = kInvalidOid;
    const TypePtr own = catalog.types().find(type);
    const bool is_base_type = own && own->kind == 'b';
    if (is_base_type)
        schema = own->schema;
    else if (const OperatorClass* added = find_extension_class(column, method))
        if (const ExtensionDescriptor* extension = find_extension(added->extension, session))
            schema = extension->schema;
    for (const auto& op : catalog.operators().named(schema, name)) {
        const RoutinePtr routine = catalog.routines().find(op->spec.function);
        // For a built-in type, the built-in operator is enforced, which only the extension's own function equals.
        const bool is_enforced =
            is_base_type || (routine && routine->descriptor.language == kNativeLanguage);
        if (op->spec.left == type && op->spec.right == type && is_enforced) return &op->spec;
    }
    return nullptr;
}

Status check_excluding(std::string_view name, const IndexColumn& column,
                       StatementContext& context) {
    if (name.starts_with(kClassStrategy)) return {};
    TRY(resolve_excluding(name, column.type, context));
    return check_commutative_name(name);
}

Result<std::string> stored_exclusion_operator(const ast::ObjectName& written,
                                              const IndexDescriptor& index,
                                              StatementContext& context) {
    const std::string schema = QualifiedName(written).schema;
    if (written.qualified() && !find_qualifier(schema, context)) return undefined_schema(schema);
    TRY(require_schema_usage(schema, context));
    const IndexColumn& column = index.columns.back();
    if (column.user_class) return class_entry(written, column, context);
    const std::string name = operator_text(written);
    const ResolvedScalar found = TRY(resolve_excluding(name, column.type, context));
    TRY(check_commutative_name(written.base()));
    const OperatorSpec* added =
        extension_operator_of(written.base(), column, index.method, context);
    if (added && added->function == found.function->spec->oid) return std::string(written.base());
    const bool is_of_extension_type = added && added->left >= kFirstUserOid;
    if (!is_of_extension_type && found.op && found.op->name == written.base())
        return std::string(written.base());
    return not_supported(
        fmt::format("an exclusion constraint whose operator {} is not that of type {}", name,
                    format_type({column.type.oid})));
}

}  // namespace aerolith
