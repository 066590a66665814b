#include "session/system_view_context.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"
#include "txn/prepared/prepared_transaction.h"
#include "txn/transaction_manager.h"
#include "types/datetime/epoch.h"

namespace aerolith {

/// Lists the cluster's current prepared transactions, regardless of the statement's snapshot.
Status produce_pg_prepared_xacts(SystemViewContext& context, RowBuilder& row) {
    CatalogView& session = context.session;
    TRY(session.storage().transactions().catch_up(session.cancel_token()));
    for (const PreparedTransaction& prepared :
         TRY(read_prepared_transactions(session.storage().store()))) {
        row.set("transaction", prepared.hold.transaction_id).set("gid", prepared.hold.id);
        row.set("prepared", prepared.prepared_at - kUnixMicrosAt2000);
        const RoleDescriptor* owner = session.catalog().role(prepared.owner);
        if (owner) row.set("owner", owner->name);
        const auto& databases = session.catalog().databases();
        const auto database = databases.find(prepared.hold.database);
        if (database != databases.end()) row.set("database", database->second->name);
        TRY(row.emit());
    }
    return {};
}

}  // namespace aerolith
