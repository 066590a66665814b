#include "ddl/catalog/large_object_store.h"
#include "session/system_view_context.h"
#include "sysviews/acl_text.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {

Status produce_pg_largeobject(SystemViewContext& context, const VirtualTable::Emit& emit) {
    return LargeObjectStore(context.session)
        .for_each_page([&](Oid object, std::int32_t page, std::string_view bytes) {
            return emit({Value::of<std::int32_t>({type_oid::kOid}, static_cast<int>(object)),
                         Value::int4(page),
                         Value::of<std::string_view>({type_oid::kBytea}, bytes)});
        });
}

Status produce_pg_largeobject_metadata(SystemViewContext& context, const VirtualTable::Emit& emit) {
    RowBuilder row("pg_catalog", "pg_largeobject_metadata", emit);
    return LargeObjectStore(context.session).for_each([&](const LargeObjectDescriptor& object) {
        row.set("oid", object.oid).set("lomowner", object.owner);
        if (object.acl) row.set("lomacl", acl_array(context.session, *object.acl));
        return row.emit();
    });
}

}  // namespace aerolith
