#include "session/feature.h"
#include "catalog/foreign_tables.h"
#include "extensions/extensions.h"
#include "features/foreign_data/foreign_access.h"
#include "features/foreign_data/remote_links.h"

namespace aerolith {

BuiltInExtension dblink_extension();
BuiltInExtension file_fdw_extension();
BuiltInExtension postgres_fdw_extension();

namespace {

Result<std::unique_ptr<SetSource>> open_foreign_rows(const Routine& routine,
                                                     std::span<const Value> arguments,
                                                     SessionContext& session, RemoteLinks& remote) {
    if (&routine == &foreign_scan_routine()) return open_foreign_scan(arguments, session, remote);
    return open_dblink_rows(routine.native->name(), arguments, session, remote);
}

}  // namespace

Feature foreign_data_feature() {
    return {.extensions = {dblink_extension, file_fdw_extension, postgres_fdw_extension},
            .session_hooks = make_session_hooks<RemoteLinks>,
            .open_external_rows = with_components<open_foreign_rows>};
}

}  // namespace aerolith
