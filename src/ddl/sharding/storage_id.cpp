#include "ddl/sharding/storage_id.h"

#include "executor/rows/assign_storages.h"
#include "storage/mvcc/spare_index_ids.h"
#include "txn/gateway/commit_groups.h"
#include "txn/placement/group_health.h"

namespace aerolith {

Result<IndexId> new_storage_id(StatementContext& context) {
    const Oid oid = TRY(context.new_oid());
    CommitGroups* groups = context.storage().transactions().rows().groups();
    const std::optional<IndexId> spare = spare_index(oid);
    if (!groups || !spare) return oid;
    const std::set<GroupId> down = TRY(find_down_groups(groups->host()));
    // The routes of a node that has just started are incomplete, and the shard map can be ahead of a move.
    const auto is_down = [&](IndexId id) {
        const std::string key = keys_of_index(id).start;
        return down.contains(groups->host().map.shard_of(key).group) ||
               down.contains(groups->routes().group_of(key));
    };
    if (!is_down(oid)) return oid;
    (void)groups->routes().refresh(context.cancel_token());
    return is_down(oid) && !is_down(*spare) ? *spare : oid;
}

Result<IndexId> new_storage_id(const RelationDescriptor& table, StatementContext& context) {
    if (!table.temporary || !context.storage().cluster()) return new_storage_id(context);
    return local_index(TRY(context.new_oid()));
}

void drop_storage(const RelationDescriptor& table, StatementContext& context) {
    Transaction& transaction = context.transaction();
    assign_storages(table, transaction);
    for (const IndexId storage : table.storages()) transaction.drop_index_on_commit(storage);
    if (!table.copy) return;
    transaction.drop_index_on_commit(table.copy->journal);
    for (const IndexId storage : table.copy->storages) transaction.drop_index_on_commit(storage);
}

}  // namespace aerolith
