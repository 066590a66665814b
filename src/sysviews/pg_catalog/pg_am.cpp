#include "catalog/index_methods.h"
#include "ddl/extensions/extension.h"
#include "session/system_view_context.h"
#include "sysviews/fixed_rows.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {

Status produce_pg_am(SystemViewContext& context, RowBuilder& row) {
    TRY(emit_fixed_rows(row));
    for (const IndexMethod& method : index_methods()) {
        if (method.extension.empty() || !find_extension(method.extension, context.session))
            continue;
        row.set("oid", method.oid).set("amname", method.name).set("amhandler", kInvalidOid);
        TRY(row.set("amtype", "i").emit());
    }
    for (const auto& [oid, method] : context.session.catalog().objects<AccessMethodDescriptor>()) {
        row.set("oid", oid).set("amname", method->name).set("amhandler", method->handler);
        TRY(row.set("amtype", method->is_for_tables ? 't' : 'i').emit());
    }
    return {};
}

}  // namespace aerolith
