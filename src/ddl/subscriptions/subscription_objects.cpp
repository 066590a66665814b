#include "ddl/subscriptions/subscription_objects.h"

#include "ddl/access/authorize.h"
#include "ddl/catalog/shared_locks.h"

namespace aerolith {

bool may_subscribe(Oid role, CatalogView& context) {
    return authority_of(context).owns(role, kCreateSubscriptionRole);
}

Result<SubscriptionRecord> lock_subscription(std::string_view name, StatementContext& context) {
    const SubscriptionStore store(context.transaction());
    const auto check = [&](const std::optional<SubscriptionRecord>& seen) -> Status {
        if (!seen || seen->name != name) return undefined_object("subscription", name);
        return require_owner(seen->owner, "subscription", name, context);
    };
    std::optional<SubscriptionRecord> found =
        TRY(store.find_subscription(context.database(), name));
    TRY(check(found));
    found = TRY(store.lock<SubscriptionRecord>(RowLockMode::kUpdate, found->oid));
    TRY(check(found));
    ++found->version;
    return std::move(*found);
}

Status check_subscription_name(std::string_view name, StatementContext& context) {
    if (!TRY(SubscriptionStore(context.transaction()).find_subscription(context.database(), name)))
        return {};
    return duplicate_object("subscription", name);
}

Status rename_subscription(std::string_view name, std::string_view new_name,
                           StatementContext& context) {
    const SubscriptionStore store(context.transaction());
    SubscriptionRecord subscription = TRY(lock_subscription(name, context));
    TRY(require_create_in_database(context));
    TRY(store.lock_names());
    TRY(check_subscription_name(new_name, context));
    subscription.name = new_name;
    return store.put(subscription);
}

Status comment_on_subscription(std::string_view name, std::string text, StatementContext& context) {
    SubscriptionRecord subscription = TRY(lock_subscription(name, context));
    subscription.comment = std::move(text);
    --subscription.version;  // the workers need not restart
    return SubscriptionStore(context.transaction()).put(subscription);
}

Status change_subscription_owner(std::string_view name, Oid owner, StatementContext& context) {
    SubscriptionRecord subscription = TRY(lock_subscription(name, context));
    if (subscription.owner == owner) return {};
    if (!may_subscribe(owner, context))
        return error(SqlState::kInsufficientPrivilege,
                     "permission denied to change owner of subscription \"{}\"", name)
            .hint("The owner of a subscription must be a superuser.");
    TRY(hold_shared_object(owner, context.catalog(), context));
    subscription.owner = owner;
    return SubscriptionStore(context.transaction()).put(subscription);
}

Status reassign_subscriptions(const std::set<Oid>& roles, Oid owner, StatementContext& context) {
    for (const auto& each :
         TRY(SubscriptionStore(context.transaction()).list<SubscriptionRecord>()))
        if (each.database == context.database() && roles.contains(each.owner))
            TRY(change_subscription_owner(each.name, owner, context));
    return {};
}

Status check_no_subscriptions(const DatabaseDescriptor& database, StatementContext& context) {
    const auto all = TRY(SubscriptionStore(context.transaction()).list<SubscriptionRecord>());
    const auto count = std::ranges::count(all, database.oid, &SubscriptionRecord::database);
    if (count == 0) return {};
    return error(SqlState::kObjectInUse,
                 "database \"{}\" is being used by logical replication subscription", database.name)
        .detail(count == 1 ? "There is 1 subscription."
                           : fmt::format("There are {} subscriptions.", count));
}

}  // namespace aerolith
