#include "session/system_view_context.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {

Status produce_pg_transform(SystemViewContext& context, RowBuilder& row) {
    for (const auto& [oid, transform] : context.session.catalog().objects<TransformDescriptor>()) {
        row.set("oid", oid).set("trftype", transform->type).set("trflang", transform->language);
        TRY(row.set("trffromsql", transform->from_sql).set("trftosql", transform->to_sql).emit());
    }
    return {};
}

}  // namespace aerolith
