#include "session/feature.h"
#include "catalog/foreign_tables.h"
#include "extensions/extensions.h"
#include "features/foreign_data/foreign_access.h"
#include "features/foreign_data/remote_links.h"
#include "session/state/session_transaction.h"

namespace aerolith {

BuiltInExtension dblink_extension();
BuiltInExtension file_fdw_extension();
BuiltInExtension postgres_fdw_extension();

Feature foreign_data_feature() {
    return {.extensions = {dblink_extension, file_fdw_extension, postgres_fdw_extension},
            .session_hooks = make_session_hooks<RemoteLinks>,
            .scan_foreign_table = with_components<open_foreign_scan>};
}

}  // namespace aerolith
