#include "features/subscriptions/subscription_options.h"

#include <boost/algorithm/string/case_conv.hpp>

#include "ddl/objects/definitions.h"
#include "features/subscriptions/publisher.h"
#include "replication/stream/change_stream.h"
#include "types/boolean/boolean.h"

namespace aerolith {
namespace {

bool clause_takes_option(SubscriptionClause clause, std::string_view name) {
    using enum SubscriptionClause;
    constexpr std::string_view kAlterable[] = {
        "binary",    "disable_on_error",  "failover",
        "origin",    "password_required", "run_as_owner",
        "slot_name", "streaming",         "synchronous_commit",
        "two_phase"};
    constexpr std::string_view kAtCreation[] = {"connect", "create_slot", "enabled"};
    if (name == "lsn") return clause == kSkip;
    if (name == "refresh") return clause == kPublications;
    if (name == "copy_data") return clause != kSet && clause != kSkip;
    if (std::ranges::count(kAlterable, name) > 0) return clause == kCreate || clause == kSet;
    return clause == kCreate && std::ranges::count(kAtCreation, name) > 0;
}

Status set_subscription_text(std::string_view name, const std::string& text,
                             SubscriptionRecord& subscription) {
    const std::string word = boost::to_lower_copy(text);
    if (name == "slot_name") {
        subscription.slot = text == "none" ? "" : text;
        return check_new_slot_name(text);
    }
    if (name == "lsn") {
        subscription.skip_lsn = text == "none" ? 0 : TRY(parse_remote_lsn(text));
        if (text == "none" || subscription.skip_lsn != 0) return {};
        return error(SqlState::kInvalidParameterValue, "invalid WAL location (LSN): {}", text);
    }
    if (name == "origin") {
        subscription.only_local = word == "none";
        if (word == "none" || word == "any") return {};
        return error(SqlState::kInvalidParameterValue, "unrecognized origin value: \"{}\"", text);
    }
    subscription.synchronous_commit = text;
    if (word == "local" || word == "remote_write" || word == "remote_apply" ||
        parse_boolean_word(word))
        return {};
    return error(SqlState::kInvalidParameterValue,
                 "invalid value for parameter \"synchronous_commit\": \"{}\"", text)
        .hint("Available values: local, remote_write, remote_apply, on, off.");
}

Status set_subscription_option(const ast::Option& option, SubscriptionRecord& subscription,
                               SubscriptionActions& actions) {
    const std::pair<std::string_view, bool*> flags[] = {
        {"binary", &subscription.binary},
        {"connect", &actions.connect},
        {"copy_data", &actions.copy_data},
        {"create_slot", &actions.create_slot},
        {"disable_on_error", &subscription.disable_on_error},
        {"enabled", &subscription.enabled},
        {"password_required", &subscription.password_required},
        {"refresh", &actions.refresh},
        {"failover", &subscription.failover},
        {"run_as_owner", &subscription.run_as_owner},
        {"two_phase", &subscription.two_phase}};
    Result<std::string> text = option.text == "none" ? std::string("none") : option_value(option);
    for (const auto& [name, flag] : flags) {
        if (name != option.name) continue;
        *flag = TRY(option_boolean(option));
        return {};
    }
    if (option.name == "streaming") {
        using enum SubscriptionRecord::Streaming;
        const Result<bool> is_on = option_boolean(option);
        if (!is_on.ok() && !(text.ok() && boost::to_lower_copy(*text) == "parallel"))
            return Error(SqlState::kSyntaxError,
                         R"(streaming requires a Boolean value or "parallel")");
        subscription.streaming = !is_on.ok() ? kParallel : *is_on ? kOn : kOff;
        return {};
    }
    return set_subscription_text(option.name, TRY(std::move(text)), subscription);
}

Status reconcile_subscription_options(SubscriptionRecord& subscription,
                                      SubscriptionActions& actions) {
    const std::pair<std::string_view, bool*> flags[] = {{"enabled", &subscription.enabled},
                                                        {"create_slot", &actions.create_slot},
                                                        {"copy_data", &actions.copy_data}};
    for (const auto& [name, flag] : flags) {
        const bool lacks_slot = subscription.slot.empty() && name != "copy_data";
        if (!*flag || (actions.connect && !lacks_slot)) continue;
        if (actions.given.contains(name))
            return error(SqlState::kSyntaxError, "{} and {} = true are mutually exclusive options",
                         actions.connect ? "slot_name = NONE" : "connect = false", name);
        if (actions.connect)
            return error(SqlState::kSyntaxError,
                         "subscription with slot_name = NONE must also set {} = false", name);
        *flag = false;
    }
    return {};
}

}  // namespace

Result<SubscriptionActions> read_subscription_options(ast::List<ast::Option> options,
                                                      SubscriptionClause clause,
                                                      SubscriptionRecord& subscription) {
    SubscriptionActions actions;
    for (const ast::Option& option : options) {
        if (!clause_takes_option(clause, option.name))
            return error(SqlState::kSyntaxError, "unrecognized subscription parameter: \"{}\"",
                         option.name);
        if (!actions.given.insert(option.name).second)
            return conflicting_options().at(option.location);
        TRY(set_subscription_option(option, subscription, actions));
    }
    if (clause == SubscriptionClause::kCreate)
        TRY(reconcile_subscription_options(subscription, actions));
    return actions;
}

}  // namespace aerolith
