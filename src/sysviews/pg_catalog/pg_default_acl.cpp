#include "ddl/access/default_privileges.h"
#include "session/system_view_context.h"
#include "sysviews/acl_text.h"
#include "sysviews/announced_version.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {

Status produce_pg_default_acl(SystemViewContext& context, RowBuilder& row) {
    for (const DefaultAcl& entry : default_acls(context.session)) {
        // pg_dump before version 18 fails if it finds an entry for large objects.
        if (entry.object_type == 'L' && announced_version(context.session) < 18) continue;
        row.set("oid", entry.oid)
            .set("defaclrole", entry.role)
            .set("defaclnamespace", entry.schema);
        row.set("defaclobjtype", entry.object_type)
            .set("defaclacl", acl_array(context.session, entry.acl));
        TRY(row.emit());
    }
    return {};
}

}  // namespace aerolith
