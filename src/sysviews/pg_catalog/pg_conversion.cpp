#include "session/system_view_context.h"
#include "sysviews/fixed_rows.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {

Status produce_pg_conversion(SystemViewContext& context, RowBuilder& row) {
    TRY(emit_fixed_rows(row));
    for (const auto& [oid, conversion] :
         context.session.catalog().objects<ConversionDescriptor>()) {
        row.set("oid", oid)
            .set("conname", conversion->name)
            .set("connamespace", conversion->schema);
        row.set("conowner", conversion->owner).set("conforencoding", conversion->source);
        row.set("contoencoding", conversion->target).set("conproc", conversion->function);
        TRY(row.set("condefault", conversion->is_default).emit());
    }
    return {};
}

}  // namespace aerolith
