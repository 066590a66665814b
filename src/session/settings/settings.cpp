#include "session/settings/settings.h"

#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>

#include "catalog/built_in_access.h"
#include "catalog/virtual_table.h"
#include "common/scoped_value.h"
#include "common/version.h"
#include "postgresql/setting_summaries.h"
#include "session/settings/preload_libraries.h"
#include "session/settings/setting_values.h"

namespace aerolith {
namespace {

constexpr SettingSpec kSettings[] = {
#define SETTING(name, type, value, context, unit, minimum, maximum, choices, ...)    \
    {name,    SettingType::type, value,      SettingContext::context, unit, minimum, \
     maximum, choices,           __VA_ARGS__},
#include "common/tables/settings.def"
#undef SETTING
};

constexpr char lower(char c) {
    return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
}
constexpr bool is_before(std::string_view a, std::string_view b) {
    return std::ranges::lexicographical_compare(a, b, {}, lower, lower);
}
static_assert(std::ranges::is_sorted(kSettings, is_before, &SettingSpec::name));

template <class T>
using ByName = boost::unordered_flat_map<std::string_view, T, std::hash<std::string_view>>;
using Values = ByName<std::string>;

/// Returns the canonical default values of all built-in settings.
const Values& default_values() {
    static const Values values = [] {
        Values made;
        for (const SettingSpec& spec : kSettings)
            made[spec.name] = canonical_setting(spec, spec.default_value).value();
        return made;
    }();
    return values;
}

bool is_for_superusers(const SettingSpec& spec) {
    return spec.context == SettingContext::kSuperuser;
}
Error no_such_setting(std::string_view name) {
    return error(SqlState::kUndefinedObject, "unrecognized configuration parameter \"{}\"", name);
}

}  // namespace

std::span<const SettingSpec> all_settings() {
    return kSettings;
}

const SettingSpec* find_setting(std::string_view name) {
    // Fast path for the exact spelling: planning one query looks up about a dozen settings.
    static const auto spelled = [] {
        ByName<const SettingSpec*> all;
        for (const SettingSpec& spec : kSettings) all[spec.name] = &spec;
        return all;
    }();
    if (const auto found = spelled.find(name); found != spelled.end()) return found->second;
    const auto* found = std::ranges::lower_bound(kSettings, name, is_before, &SettingSpec::name);
    return found != std::end(kSettings) && same_setting_word(found->name, name) ? found : nullptr;
}

bool same_setting_word(std::string_view a, std::string_view b) {
    return std::ranges::equal(a, b, {}, lower, lower);
}

bool is_session_scoped(const SettingSpec& spec) {
    if (spec.name == "transaction_timeout") return true;  // not a mode of one transaction
    return !spec.name.starts_with("transaction_") && spec.name != "role" &&
           spec.name != "session_authorization";
}

bool is_restricted(const SettingSpec& spec) {
    static const auto restricted = [] {
        std::set<const SettingSpec*> all;
        for (const SettingSpec& known : kSettings)
            if (setting_rule(known.name) != BuiltInRule::kPublic) all.insert(&known);
        return all;
    }();
    return restricted.contains(&spec);
}

bool is_listed(const SettingSpec& spec) {
    return spec.name != "role" && spec.name != "session_authorization" &&
           spec.name != "is_superuser" && spec.name != "default_with_oids" && spec.name != "seed";
}

std::string Settings::show(const SettingSpec& spec) const {
    return shown_setting_value(spec, effective_value(spec));
}

std::string Settings::effective_value(const SettingSpec& spec) const {
    const std::string& chosen = value(spec.name);
    const std::int64_t maximum = maximum_of(spec);
    if (maximum == 0) return chosen;
    const double number = std::strtod(chosen.c_str(), nullptr);
    // Zero disables a timeout.
    return number == 0 || number > static_cast<double>(maximum) ? std::to_string(maximum) : chosen;
}

const SettingSpec* Settings::find(std::string_view name) const {
    if (const SettingSpec* spec = find_setting(name)) return spec;
    for (const auto& [known, spec] : custom_) {
        if (same_setting_word(known, name)) return spec.get();
    }
    return nullptr;
}

namespace {

/// Returns true if `name` is two or more identifiers separated by dots.
bool is_custom_name(std::string_view name) {
    bool starts = true, dotted = false;
    for (char c : name) {
        bool letter = std::isalpha(static_cast<unsigned char>(c)) || c == '_' ||
                      static_cast<unsigned char>(c) >= 0x80;
        if (c == '.') {
            if (starts) return false;
            starts = dotted = true;
            continue;
        }
        if (!letter && (starts || (!std::isdigit(static_cast<unsigned char>(c)) && c != '$')))
            return false;
        starts = false;
    }
    return dotted && !starts;
}

}  // namespace

Result<const SettingSpec*> Settings::get(std::string_view name) const {
    if (const SettingSpec* spec = find(name)) return spec;
    if (!VirtualTables::find("aerolith", name)) return no_such_setting(name);
    return no_such_setting(name).hint(fmt::format(
        "Use SELECT * FROM aerolith.{}. In psql, \\dv aerolith_* lists such views.", name));
}

Result<const SettingSpec*> Settings::get_or_declare(std::string_view name) {
    if (const SettingSpec* spec = find_or_declare(name)) return spec;
    if (name.find('.') == name.npos || is_custom_name(name)) return no_such_setting(name);
    return error(SqlState::kInvalidName, "invalid configuration parameter name \"{}\"", name)
        .detail("Custom parameter names must be two or more simple identifiers separated by dots.");
}

const SettingSpec* Settings::find_or_declare(std::string_view name) {
    if (const SettingSpec* spec = find(name)) return spec;
    // Reject unknown aerolith.* names, because a misspelled one would silently have no effect.
    constexpr std::string_view kOurs = "aerolith.";
    if (!is_custom_name(name) || same_setting_word(name.substr(0, kOurs.size()), kOurs))
        return nullptr;
    auto [entry, added] = custom_.emplace(std::string(name), nullptr);
    entry->second = std::make_unique<SettingSpec>(SettingSpec{
        entry->first, SettingType::kString, "", SettingContext::kUser, "", 0, 0, "", ""});
    values_[entry->first] = "";
    initial_[entry->first] = {};
    return entry->second.get();
}

void Settings::erase_unset_custom() {
    std::erase_if(custom_, [&](const auto& entry) {
        if (source(*entry.second) != SettingSource::kDefault) return false;
        values_.erase(entry.first);
        initial_.erase(entry.first);
        return true;
    });
}

const std::string& Settings::value(std::string_view name) const {
    auto set = values_.find(name);
    return set != values_.end() ? set->second : default_values().find(name)->second;
}
std::int64_t Settings::integer(std::string_view name) const {
    return std::stoll(value(name));
}
const std::string& Settings::initial_value(const SettingSpec& spec) const {
    auto set = initial_.find(spec.name);
    return set != initial_.end() ? set->second.value : default_values().find(spec.name)->second;
}

Status Settings::assign(const SettingSpec& spec, std::string value) {
    if (on_change) TRY(on_change(spec, value));
    values_[std::string(spec.name)].swap(value);  // assigning a short value would keep the buffer
    return {};
}

void Settings::assign_earlier(const SettingSpec& spec, std::string value) {
    const ScopedValue restoring(is_restoring_, true);
    assign(spec, std::move(value)).value();
}

Status Settings::check_may_set(const SettingSpec& spec) const {
    auto refused = [&](std::string_view why) {
        return error(SqlState::kCantChangeRuntimeParam, "parameter \"{}\" cannot be {}", spec.name,
                     why);
    };
    switch (spec.context) {
        case SettingContext::kInternal:
            return refused("changed");
        case SettingContext::kServer:
            return refused("changed without restarting the server");
        case SettingContext::kReload:
            return refused("changed now");
        case SettingContext::kConnection:
            return refused("set after connection start");
        default:
            break;
    }
    if (!is_for_superusers(spec) || may_set(spec.name)) return {};
    return error(SqlState::kInsufficientPrivilege, "permission denied to set parameter \"{}\"",
                 spec.name);
}

Status Settings::set(const SettingSpec& spec, std::string_view value, bool is_local) {
    TRY(check_may_set(spec));
    std::string before = this->value(spec.name);
    TRY(assign(spec, TRY(canonical_setting(spec, value))));
    const bool was_set =
        is_local ? set_by_session_.contains(&spec) : !set_by_session_.insert(&spec).second;
    if (in_transaction_) history_.push_back({&spec, std::move(before), is_local, was_set});
    return spec.name == "session_authorization" ? set(*find("role"), "none", is_local) : Status();
}

void Settings::revert_local(const SettingSpec& spec, std::string value) {
    std::string before = this->value(spec.name);
    assign_earlier(spec, std::move(value));
    if (in_transaction_)
        history_.push_back({&spec, std::move(before), true, set_by_session_.contains(&spec)});
}

Status Settings::reset(const SettingSpec& spec) {
    if (spec.name == "seed") return {};  // restoring the default would seed the generator with it
    TRY(check_may_set(spec));
    TRY(restore(spec));
    return spec.name == "session_authorization" ? set(*find("role"), "none", false) : Status();
}

Status Settings::restore(const SettingSpec& spec) {
    std::string before = value(spec.name);
    TRY(assign(spec, initial_value(spec)));
    const bool was_set = set_by_session_.erase(&spec) > 0;
    if (in_transaction_) history_.push_back({&spec, std::move(before), false, was_set});
    return {};
}

std::vector<const SettingSpec*> Settings::chosen() const {
    std::vector<const SettingSpec*> specs;
    for (const auto& [name, value] : values_)
        if (const SettingSpec* spec = find(name)) specs.push_back(spec);
    return specs;
}

void Settings::reset_all() {
    std::vector<const SettingSpec*> changed;
    for (const auto& [name, value] : values_) {
        const SettingSpec* spec = find(name);
        if (is_session_scoped(*spec) &&
            (spec->context == SettingContext::kUser || spec->context == SettingContext::kSuperuser))
            changed.push_back(spec);
    }
    const ScopedValue restoring(is_restoring_, true);
    for (const SettingSpec* spec : changed) restore(*spec).value();
}

Status Settings::set_initial(std::string_view name, std::string_view value, SettingSource source) {
    const SettingSpec* spec = find_or_declare(name);
    if (!spec) return no_such_setting(name);
    // Values from other sources were checked for privileges when they were stored.
    if (source == SettingSource::kClient) TRY(check_may_set(*spec));
    const auto known = initial_.find(spec->name);
    if (known != initial_.end() && known->second.source > source) return {};
    std::string wanted = TRY(canonical_setting(*spec, value));
    if (!set_by_session_.contains(spec)) {
        TRY(assign(*spec, std::move(wanted)));
        wanted = this->value(spec->name);
    }
    initial_[std::string(spec->name)] = {std::move(wanted), source};
    if (spec->name != "session_preload_libraries" && spec->name != "local_preload_libraries")
        return {};
    // Loading safeupdate changes the default of its setting. The other libraries are always active.
    const bool is_loaded =
        preloads_library(initial_value(*find("session_preload_libraries")), "safeupdate") ||
        preloads_library(initial_value(*find("local_preload_libraries")), "safeupdate");
    return set_initial("safeupdate.enabled", is_loaded ? "on" : "off", SettingSource::kDefault);
}

void Settings::take_from_files(const std::map<std::string, std::string>& values) {
    for (auto& [name, initial] : initial_) {
        if (initial.source != SettingSource::kFile || values.contains(name)) continue;
        (void)set_initial(name, find(name)->default_value, SettingSource::kFile);
        initial.source = SettingSource::kDefault;
    }
    for (const auto& [name, value] : values) (void)set_initial(name, value, SettingSource::kFile);
}

SettingSource Settings::source(const SettingSpec& spec) const {
    const bool is_local = std::ranges::any_of(
        history_, [&](const Change& change) { return change.spec == &spec && change.is_local; });
    if (is_local || set_by_session_.contains(&spec)) return SettingSource::kSession;
    const auto initial = initial_.find(spec.name);
    return initial == initial_.end() ? SettingSource::kDefault : initial->second.source;
}

Result<std::string> try_setting(std::string_view name, std::optional<std::string_view> value,
                                bool is_privileged) {
    Settings trial;
    trial.may_set = [&](std::string_view) { return is_privileged; };
    FormatSettings format;
    trial.on_change = [&format](const SettingSpec& spec, std::string& given) -> Status {
        TRY(apply_format_setting(spec, given, format));
        return check_setting(spec, given);
    };
    const SettingSpec* spec = trial.find_or_declare(name);
    if (!spec) return no_such_setting(name);
    if (!is_session_scoped(*spec) && spec->name != "role")
        return not_supported("changing the default of this setting for other sessions");
    TRY(value ? trial.set(*spec, *value, false) : trial.reset(*spec));
    return std::string(spec->name);
}

void Settings::begin_transaction() {
    in_transaction_ = true;
    history_.clear();
}

void Settings::end_transaction(bool committed) {
    if (!committed) rollback_to(0);
    // Restore the values hidden by SET LOCAL, unless a later plain SET has replaced them.
    std::map<const SettingSpec*, std::string> restore;
    for (const Change& change : history_) {
        if (!change.is_local)
            restore.erase(change.spec);
        else
            restore.try_emplace(change.spec, change.before);
    }
    for (auto& [spec, value] : restore) assign_earlier(*spec, value);
    history_.clear();
    in_transaction_ = false;
}

bool Settings::was_set_since(std::size_t depth, const SettingSpec& spec) const {
    return std::ranges::any_of(
        std::span(history_).subspan(std::min(depth, history_.size())),
        [&](const Change& change) { return change.spec == &spec && !change.is_local; });
}

void Settings::rollback_to(std::size_t depth) {
    while (history_.size() > depth) {
        Change change = std::move(history_.back());
        history_.pop_back();
        if (change.was_set_by_session)
            set_by_session_.insert(change.spec);
        else
            set_by_session_.erase(change.spec);
        assign_earlier(*change.spec, change.before);
    }
}

}  // namespace aerolith
