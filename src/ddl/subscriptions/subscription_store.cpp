#include "ddl/subscriptions/subscription_store.h"

namespace aerolith {

Status SubscriptionStore::scan(KeySpan span, Direction direction, std::size_t limit,
                               const Visit& visit) const {
    constexpr std::size_t kBatchRows = 256;
    const std::unique_ptr<ScanCursor> cursor =
        TRY(transaction_.scan({transaction_.visible(), UINT32_MAX}, std::move(span), direction));
    for (KeyValueBatch batch; limit > 0; limit -= batch.size()) {
        TRY(cursor->next(batch, std::min(limit, kBatchRows)));
        if (batch.empty()) break;
        for (std::size_t i = 0; i < batch.size(); ++i) TRY(visit(batch.key(i), batch.values()[i]));
    }
    return {};
}

Result<std::vector<std::string>> SubscriptionStore::keys(KeySpan span, std::size_t limit) const {
    std::vector<std::string> found;
    TRY(scan(std::move(span), Direction::kForward, limit,
             [&](std::string_view key, std::string_view) {
                 found.emplace_back(key);
                 return Status();
             }));
    return found;
}

Status SubscriptionStore::erase_prefix(const std::string& prefix) const {
    for (const std::string& key : TRY(keys(KeySpan::of_prefix(prefix), SIZE_MAX))) {
        TRY(transaction_.lock_row(key, RowLockMode::kUpdate));
        TRY(transaction_.erase(key));
    }
    return {};
}

Result<std::optional<SubscriptionRecord>> SubscriptionStore::find_subscription(
    Oid database, std::string_view name) const {
    for (SubscriptionRecord& each : TRY(list<SubscriptionRecord>()))
        if (each.database == database && each.name == name) return std::optional(std::move(each));
    return std::optional<SubscriptionRecord>();
}

Result<std::optional<OriginRecord>> SubscriptionStore::find_origin(std::string_view name) const {
    for (OriginRecord& each : TRY(list<OriginRecord>()))
        if (each.name == name) return std::optional(std::move(each));
    return std::optional<OriginRecord>();
}

Status SubscriptionStore::lock_names() const {
    TRY(transaction_.lock_row(key_of('n'), RowLockMode::kUpdate));
    return {};
}

Result<std::uint32_t> SubscriptionStore::create_origin(std::string name) const {
    TRY(lock_names());
    std::uint32_t id = 1;
    for (const OriginRecord& each : TRY(list<OriginRecord>())) {
        if (each.name == name)
            return Error(SqlState::kUniqueViolation,
                         "duplicate key value violates unique constraint "
                         "\"pg_replication_origin_roname_index\"")
                .detail(fmt::format("Key (roname)=({}) already exists.", name));
        if (each.id == id) ++id;
    }
    TRY(put(OriginRecord{id, std::move(name)}));
    return id;
}

Status SubscriptionStore::erase_subscription(const SubscriptionRecord& subscription) const {
    TRY(erase<SubscriptionRecord>(subscription.oid));
    TRY(erase<SubscribedTable>(subscription.oid));
    TRY(erase<SubscriptionStatus>(subscription.oid));
    TRY(erase<ConflictRecord>(subscription.oid));
    return erase<OriginRecord>(subscription.origin);
}

}  // namespace aerolith
