#include "replication/stream/catalog_history.h"

#include <set>

#include "catalog/published_types.h"
#include "ddl/catalog/catalog_store.h"
#include "executor/rows/table_format.h"

namespace aerolith {
namespace {

/// Adds the timestamps at which the superseded versions of `key` began and ended, at least those after `since`.
Status add_version_bounds(StoreIterator& history, std::string_view key, Timestamp since,
                          std::set<Timestamp>& bounds) {
    for (history.seek(key); history.valid() && history.key().starts_with(key); history.next()) {
        const Timestamp ended = TRY(read_version_head(history.value())).timestamp;
        if (ended <= since) break;
        bounds.insert(ended);
        bounds.insert(Timestamp{~load_big<std::uint64_t>(history.key().data() + key.size())});
    }
    return history.status();
}

}  // namespace

Status CatalogHistory::find_changes(Oid scope, Timestamp until) {
    DEBUG_ASSERT(until > searched_);
    std::string start = index_prefix(kDescriptorIndex);
    append_big(start, scope);
    MvccStore& store = transactions_.store();
    if (!store.may_have_changed(start, searched_)) return {};
    const std::string end = prefix_end(start);
    // In this order, a version that is being superseded is seen by at least one of the iterators.
    const auto rows = store.engine().iterate(Family::kRows, start, end);
    const auto history = store.engine().iterate(Family::kHistory, start, end);
    for (rows->seek(start); rows->valid(); rows->next()) {
        const Timestamp newest = TRY(read_version_head(rows->value())).timestamp;
        if (newest <= searched_ ||
            TRY(parse_descriptor_key(rows->key())).object_class == ObjectClass::kStatistics)
            continue;
        std::set<Timestamp> commits{newest};
        TRY(add_version_bounds(*history, rows->key(), searched_, commits));
        for (const Timestamp commit : commits)
            if (commit > searched_ && commit <= until) pending_.emplace(commit, rows->key());
    }
    return rows->status();
}

Status CatalogHistory::search_through(Timestamp moment) {
    DEBUG_ASSERT(catalog_);
    if (moment <= searched_) return {};
    const Timestamp until = std::max(moment, transactions_.visible());
    for (const Oid scope : {kInvalidOid, database_}) TRY(find_changes(scope, until));
    searched_ = until;
    return {};
}

Result<bool> CatalogHistory::advance_to(Timestamp moment) {
    if (!catalog_) searched_ = moment;
    if (catalog_ && (pending_.empty() || pending_.begin()->first > moment)) return false;
    std::set<std::string> changed;
    for (; !pending_.empty() && pending_.begin()->first <= moment; pending_.erase(pending_.begin()))
        changed.insert(std::move(pending_.begin()->second));
    const std::vector<std::string> keys(changed.begin(), changed.end());
    const auto session = transactions_.attach_session(0);
    const auto transaction = transactions_.begin(*session, {.read_only = true});
    CatalogStore store(*transaction, database_);
    if (catalog_) {
        catalog_ = TRY(store.load(moment, *catalog_, keys));
        publish_types(*catalog_, true, store.objects_at(keys), nullptr);
    } else {
        catalog_ = TRY(store.load(moment));
        publish_types(*catalog_, true);
    }
    return true;
}

}  // namespace aerolith
