#include "ddl/objects/planner_support.h"

#include "ddl/access/authorize.h"
#include "ddl/objects/handler_objects.h"

namespace aerolith {

Result<Oid> planner_support_function(std::string_view schema, std::string_view name,
                                     StatementContext& context) {
    const QualifiedName written{std::string(schema), std::string(name)};
    Oid function = kInvalidOid, result = kInvalidOid;
    if (const TypeFunction* built_in = built_in_handler(written);
        built_in && built_in->arguments == std::to_string(kInternalPseudoType)) {
        function = built_in->oid;
        result = built_in->result;
    } else {
        const ScalarFunction* alias = TRY(exact_function(written, {kInternalPseudoType}, context));
        function = alias->spec->oid;
        result = alias->signature.result;
    }
    if (result != kInternalPseudoType)
        return error(SqlState::kInvalidObjectDefinition,
                     "support function {} must return type internal", written.text());
    TRY(require_superuser("specify a support function", context));
    return function;
}

}  // namespace aerolith
