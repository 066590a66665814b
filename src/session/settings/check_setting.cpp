#include "common/fast_paths.h"
#include "common/name_list.h"
#include "planner/rules/rule.h"
#include "plpgsql/extra_checks.h"
#include "session/feature.h"
#include "session/settings/preload_libraries.h"
#include "session/settings/setting_values.h"
#include "session/settings/settings.h"
#include "txn/node/cluster_node.h"
#include "types/text/encoding.h"

namespace aerolith {

namespace {

/// Checks a list of key words. Case and surrounding spaces are ignored.
Status check_key_words(const SettingSpec& spec, std::string_view value,
                       std::initializer_list<std::string_view> known) {
    for (const std::string_view word : split_names(value)) {
        if (std::ranges::any_of(known, [&](auto each) { return same_setting_word(word, each); }))
            continue;
        return invalid_setting(spec, value)
            .detail(fmt::format("Unrecognized key word: \"{}\".", word));
    }
    return {};
}

/// Accepts the locales that format values as the C locale does, apart from the currency symbol of en_US.
Status check_format_locale(const SettingSpec& spec, std::string_view value) {
    const std::string_view name = value.substr(0, value.find('.'));
    if (name.empty() || name == "C" || name == "POSIX" || name == "en_US") return {};
    if (spec.name == "lc_time" && name.starts_with("en_")) return {};
    constexpr std::string_view kDecimalPoint[] = {"en_AU", "en_CA", "en_GB", "en_IE",
                                                  "en_IN", "en_NZ", "en_SG", "ja_JP",
                                                  "ko_KR", "zh_CN", "zh_TW"};
    if (spec.name == "lc_numeric" && std::ranges::count(kDecimalPoint, name) > 0) return {};
    return not_supported(fmt::format("{} = '{}'", spec.name, value));
}

}  // namespace

bool is_planner_setting(const SettingSpec& spec) {
    constexpr std::string_view kOthers[] = {"aerolith.disabled_rules",
                                            "aerolith.distributed_setup_cost",
                                            "aerolith.distributed_tuple_cost",
                                            "aerolith.enable_distributed",
                                            "aerolith.min_distributed_scan_size",
                                            "hash_mem_multiplier",
                                            "max_parallel_workers",
                                            "max_parallel_workers_per_gather",
                                            "work_mem"};
    return spec.category.starts_with("Query Tuning") || std::ranges::count(kOthers, spec.name) > 0;
}

Status check_setting(const SettingSpec& spec, std::string_view value) {
    if (spec.name == "client_encoding")
        return find_encoding(value) ? Status() : invalid_setting(spec, value);
    if (spec.name == "default_with_oids" && value == "on")
        return Error(SqlState::kFeatureNotSupported, "tables declared WITH OIDS are not supported");
    if (spec.name == "pg_hint_plan.enable_hint_table" && value == "on")
        return not_supported("the hint table of pg_hint_plan")
            .hint("Attach hints to a statement with aerolith.pin_hints().");
    if (spec.name == "restrict_nonsystem_relation_kind")
        return check_key_words(spec, value, {"view", "foreign-table"});
    if (spec.name == "createrole_self_grant")
        return check_key_words(spec, value, {"set", "inherit"});
    if (spec.name == "log_destination" && value != "stderr" && value != "jsonlog")
        return not_supported(fmt::format("log_destination = '{}'", value))
            .hint("Set log_destination to either stderr (plain text) or jsonlog.");
    if (spec.name == "plpgsql.extra_errors" || spec.name == "plpgsql.extra_warnings")
        TRY(plpgsql::parse_extra_checks(spec.name, value));
    if (spec.name == "lc_monetary" || spec.name == "lc_numeric" || spec.name == "lc_time")
        return check_format_locale(spec, value);
    if (spec.name == "session_preload_libraries" || spec.name == "local_preload_libraries")
        return check_preload_libraries(value);
    for (const Feature& feature : installed_features())
        if (feature.check_setting) TRY(feature.check_setting(spec.name, value));
    if (spec.name == "aerolith.default_placement") TRY(parse_labels(value));
    if (spec.name == "aerolith.disabled_fast_paths") TRY(parse_fast_paths(value));
    if (spec.name == "aerolith.disabled_rules") TRY(parse_rules(value));
    return {};
}

}  // namespace aerolith
