#include "ddl/catalog/large_object_store.h"
#include "session/system_view_context.h"
#include "sysviews/acl_text.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {

Status produce_pg_largeobject(SystemViewContext& context, RowBuilder& row) {
    return LargeObjectStore(context.session)
        .for_each_page([&](Oid object, std::int32_t page, std::string_view bytes) {
            return row.set("loid", object).set("pageno", page).set_bytes("data", bytes).emit();
        });
}

Status produce_pg_largeobject_metadata(SystemViewContext& context, RowBuilder& row) {
    return LargeObjectStore(context.session).for_each([&](const LargeObjectDescriptor& object) {
        row.set("oid", object.oid).set("lomowner", object.owner);
        if (object.acl) row.set("lomacl", acl_array(context.session, *object.acl));
        return row.emit();
    });
}

}  // namespace aerolith
