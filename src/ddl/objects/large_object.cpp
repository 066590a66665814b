#include "ddl/objects/large_object.h"

#include "ddl/access/authorize.h"
#include "types/type_info.h"

namespace aerolith {

Result<LargeObjectDescriptor> lock_large_object(const ast::ObjectReference& named,
                                                StatementContext& context) {
    std::string buffer;
    const Datum oid =
        TRY(type_info(type_oid::kOid).parse(named.name.base(), -1, context.format(), buffer));
    return LargeObjectStore(context).lock(static_cast<Oid>(oid.as<std::int32_t>()));
}

Status require_owner(const LargeObjectDescriptor& object, StatementContext& context) {
    return require_owner(object.owner, "large object", std::to_string(object.oid), context);
}

}  // namespace aerolith
