#include "ddl/indexes/exclusion_operators.h"

#include "catalog/native_code.h"
#include "catalog/operator_classes/operator_class.h"
#include "ddl/access/authorize.h"
#include "ddl/extensions/extension.h"
#include "ddl/objects/definitions.h"
#include "planner/bind/binder.h"
#include "planner/bind/resolve.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

Result<ResolvedScalar> resolve_excluding(std::string_view name, Type type,
                                         StatementContext& context) {
    BindEnvironment environment = context.bind_environment();
    ParameterTypes parameters;
    const Binder binder(environment, parameters);
    return resolve_operator(name, type.oid, type.oid, binder.coercer(), -1);
}

Status check_commutative_name(std::string_view name) {
    if (name == "=" || name == "<>" || name == "&&" || name == "-|-" || name == "~=") return {};
    return error(SqlState::kWrongObjectType, "operator {} is not commutative", name)
        .detail("Only commutative operators can be used in exclusion constraints.");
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

Status check_excluding(std::string_view name, Type type, StatementContext& context) {
    TRY(resolve_excluding(name, type, context));
    return check_commutative_name(name);
}

Status check_written_exclusion(const ast::ObjectName& written, const IndexDescriptor& index,
                               StatementContext& context) {
    const std::string schema = QualifiedName(written).schema;
    if (written.qualified() && !context.catalog().find_schema(schema))
        return error(SqlState::kInvalidSchemaName, "schema \"{}\" does not exist", schema);
    TRY(require_schema_usage(schema, context));
    const IndexColumn& column = index.columns.back();
    const std::string name = operator_text(written);
    const ResolvedScalar found = TRY(resolve_excluding(name, column.type, context));
    TRY(check_commutative_name(written.base()));
    const OperatorSpec* added =
        extension_operator_of(written.base(), column, index.method, context);
    if (added && added->function == found.function->spec->oid) return {};
    const bool is_of_extension_type = added && added->left >= kFirstUserOid;
    if (!is_of_extension_type && found.op && found.op->name == written.base()) return {};
    return not_supported(
        fmt::format("an exclusion constraint whose operator {} is not that of type {}", name,
                    format_type({column.type.oid})));
}

}  // namespace aerolith
