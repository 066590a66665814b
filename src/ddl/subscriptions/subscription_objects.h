#pragma once

#include <set>

#include "ddl/statement_context.h"
#include "ddl/subscriptions/subscription_store.h"

// The DDL on subscriptions that does not contact the publisher. The rest is in features/subscriptions.
namespace aerolith {

/// Returns whether `role` may own subscriptions, and so make the server connect to an address of its choice.
bool may_subscribe(Oid role, CatalogView& context);
/// Locks a subscription of the current database for a change, and returns it with its next version. Fails with 42704
/// if it does not exist, and with 42501 unless the current role owns it.
Result<SubscriptionRecord> lock_subscription(std::string_view name, StatementContext& context);
/// Fails with 42710 if the current database has a subscription with this name.
Status check_subscription_name(std::string_view name, StatementContext& context);

Status rename_subscription(std::string_view name, std::string_view new_name,
                           StatementContext& context);
Status comment_on_subscription(std::string_view name, std::string text, StatementContext& context);
/// REQUIRES: the current role may give objects to `owner`.
Status change_subscription_owner(std::string_view name, Oid owner, StatementContext& context);
/// Implements REASSIGN OWNED for the subscriptions of the current database.
Status reassign_subscriptions(const std::set<Oid>& roles, Oid owner, StatementContext& context);
/// Fails with 55006 if `database` has subscriptions.
Status check_no_subscriptions(const DatabaseDescriptor& database, StatementContext& context);

}  // namespace aerolith
