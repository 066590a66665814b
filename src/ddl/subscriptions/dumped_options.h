#pragma once

#include "ddl/subscriptions/subscription_records.h"

namespace aerolith {

/// An older pg_dump does not read these options, so it finds them appended to pg_subscription.subconninfo.
struct DumpedOption {
    std::string_view suffix;
    bool SubscriptionRecord::*flag;
    bool value;  ///< of `flag`, if the suffix is present
};
inline constexpr DumpedOption kDumpedOptions[] = {
    {" aerolith_origin=none", &SubscriptionRecord::only_local, true},
    {" aerolith_password_required=false", &SubscriptionRecord::password_required, false},
    {" aerolith_run_as_owner=true", &SubscriptionRecord::run_as_owner, true},
    {" aerolith_failover=true", &SubscriptionRecord::failover, true},
};

/// Returns the connection string, followed by the options that pg_dump would otherwise lose.
inline std::string dumped_connection(const SubscriptionRecord& subscription) {
    std::string text = subscription.connection;
    for (const DumpedOption& option : kDumpedOptions)
        if (subscription.*option.flag == option.value) text += option.suffix;
    return text;
}

/// Sets the connection string, and any options that dumped_connection() has appended to it.
inline void read_dumped_connection(std::string_view text, SubscriptionRecord& subscription) {
    for (auto option = std::rbegin(kDumpedOptions); option != std::rend(kDumpedOptions); ++option) {
        if (!text.ends_with(option->suffix)) continue;
        text.remove_suffix(option->suffix.size());
        subscription.*option->flag = option->value;
    }
    subscription.connection = text;
}

}  // namespace aerolith
