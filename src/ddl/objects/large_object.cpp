#include "ddl/objects/large_object.h"

#include <charconv>

#include "ddl/access/authorize.h"

namespace aerolith {

Result<LargeObjectDescriptor> lock_large_object(const ast::ObjectReference& named,
                                                StatementContext& context) {
    const std::string_view text = named.name.base();
    Oid oid = kInvalidOid;
    if (std::from_chars(text.begin(), text.end(), oid).ptr != text.end())
        return error(SqlState::kInvalidTextRepresentation,
                     "invalid input syntax for type oid: \"{}\"", text);
    return LargeObjectStore(context).lock(oid);
}

Status require_owner(const LargeObjectDescriptor& object, StatementContext& context) {
    return require_owner(object.owner, "large object", std::to_string(object.oid), context);
}

}  // namespace aerolith
