#pragma once

#include "ddl/subscriptions/subscription_records.h"

namespace aerolith {

// pg_dump reads only the options that PostgreSQL 15 has, so the others are appended to pg_subscription.subconninfo.
inline constexpr std::string_view kDumpedOrigin = " aerolith_origin=none";
inline constexpr std::string_view kDumpedPasswordRule = " aerolith_password_required=false";

/// Returns the connection string, followed by the options that pg_dump would otherwise lose.
inline std::string dumped_connection(const SubscriptionRecord& subscription) {
    std::string text = subscription.connection;
    if (subscription.only_local) text += kDumpedOrigin;
    if (!subscription.password_required) text += kDumpedPasswordRule;
    return text;
}

/// Sets the connection string, and any options that dumped_connection() has appended to it.
inline void read_dumped_connection(std::string_view text, SubscriptionRecord& subscription) {
    if (text.ends_with(kDumpedPasswordRule)) {
        text.remove_suffix(kDumpedPasswordRule.size());
        subscription.password_required = false;
    }
    if (text.ends_with(kDumpedOrigin)) {
        text.remove_suffix(kDumpedOrigin.size());
        subscription.only_local = true;
    }
    subscription.connection = text;
}

}  // namespace aerolith
