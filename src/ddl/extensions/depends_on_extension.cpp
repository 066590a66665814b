#include "ddl/access/authorize.h"
#include "ddl/extensions/extension.h"
#include "ddl/handlers.h"
#include "ddl/names.h"
#include "ddl/objects/objects.h"
#include "parser/ast/alter_object.h"

namespace aerolith {
namespace {

/// Returns the OID of the statement's object. Fails with 42501 unless the current role owns it.
Result<Oid> owned_dependent(const ast::AlterDependsStatement& statement,
                            StatementContext& context) {
    if (statement.object_type == ast::ObjectType::kIndex) {
        const Catalog::IndexLocation place = TRY(find_index(statement.relation, context));
        TRY(require_owner(place, context));
        return place.index->oid;
    }
    if (statement.object_type == ast::ObjectType::kMaterializedView)
        return TRY(find_owned_relation(statement.relation, RelationKind::kMaterializedView,
                                       context))
            ->oid;
    return TRY(get_owned_object(statement.object_type, statement.object, context)).head.oid;
}

}  // namespace

Result<std::string> execute_alter_depends(const ast::AlterDependsStatement& statement,
                                          StatementContext& context) {
    const Oid object = TRY(owned_dependent(statement, context));
    if (statement.extension == kPlpgsqlName) return not_supported("DEPENDS ON EXTENSION plpgsql");
    const ExtensionDescriptor* found = find_extension(statement.extension, context);
    if (!found) return undefined_object("extension", statement.extension);
    ExtensionDescriptor extension = *found;
    std::erase(extension.dependents, object);
    if (!statement.removes) extension.dependents.push_back(object);
    TRY(put_extension(extension, context));
    return alter_tag(statement.object_type);
}

}  // namespace aerolith
