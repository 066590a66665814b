#include "session/state/session_settings.h"

#include <algorithm>

#include "catalog/global_settings.h"
#include "common/version.h"
#include "types/text/database_encoding.h"

namespace aerolith {

namespace {

/// The default of hash_mem_multiplier. A higher value would evade max_work_mem.
constexpr int kLimitedHashMultiplier = 2;

/// The exceptions are settings that applications change per request. Custom settings are read only at run time.
bool may_affect_plans(const SettingSpec& spec) {
    constexpr std::string_view kExceptions[] = {"application_name", "role", "search_path",
                                                "synchronous_commit"};
    return find_setting(spec.name) && !spec.name.ends_with("_timeout") &&
           !spec.name.starts_with("transaction_") &&
           std::ranges::count(kExceptions, spec.name) == 0;
}

/// Returns the canonical name of a known encoding, if it converts to that of the database.
Result<std::string_view> client_encoding_name(std::string_view name, const Encoding& database) {
    const Encoding& client = *find_encoding(name);
    if (check_conversion(client, database).ok()) return client.name;
    return error(SqlState::kFeatureNotSupported,
                 "invalid value for parameter \"client_encoding\": \"{}\"", name)
        .detail(fmt::format("Conversion between {} and {} is not supported.", client.name,
                            database.name));
}

}  // namespace

IsolationLevel isolation_level_named(std::string_view name) {
    if (name == "serializable") return IsolationLevel::kSerializable;
    if (name == "repeatable read") return IsolationLevel::kRepeatableRead;
    return IsolationLevel::kReadCommitted;
}

SessionSettings::SessionSettings(BackendProcess& process)
    : transaction_timer(process.executor, process.cancel_token()), process_(process) {
    on_change = [this](const SettingSpec& spec, std::string& value) {
        return changed(spec, value);
    };
    maximum_of = [this](const SettingSpec& spec) -> std::int64_t {
        if (spec.name == "statement_timeout")
            return group_limit(&ResourceLimits::statement_time_ms);
        const std::int64_t kilobytes = group_limit(&ResourceLimits::work_mem_bytes) / 1024;
        if (kilobytes == 0) return 0;
        if (spec.name == "work_mem" || spec.name == "maintenance_work_mem")
            return std::max(kilobytes, static_cast<std::int64_t>(spec.minimum));
        return spec.name == "hash_mem_multiplier" ? kLimitedHashMultiplier : 0;
    };
}

std::int64_t SessionSettings::group_limit(std::atomic<std::int64_t> ResourceLimits::*limit) const {
    const Tenant* tenant = process_.use.tenant;
    return tenant ? (tenant->share.limits.*limit).load(std::memory_order_relaxed) : 0;
}

std::size_t SessionSettings::work_mem_bytes() const {
    const auto limit = static_cast<std::size_t>(group_limit(&ResourceLimits::work_mem_bytes));
    return limit == 0 ? hot_.work_mem_bytes : std::min(limit, hot_.work_mem_bytes);
}

std::size_t SessionSettings::hash_mem_bytes() const {
    double multiplier = hot_.hash_mem_multiplier;
    if (group_limit(&ResourceLimits::work_mem_bytes) > 0)
        multiplier = std::min<double>(multiplier, kLimitedHashMultiplier);
    return static_cast<std::size_t>(static_cast<double>(work_mem_bytes()) * multiplier);
}

Status SessionSettings::start(const DatabaseDescriptor& database, const RoleDescriptor& role,
                              const Catalog* catalog) {
    TRY(set_initial("session_authorization", process_.options.user));
    set_internal("is_superuser", role.superuser ? "on" : "off");
    if (database.locale) {
        set_internal("lc_collate", database.locale->lc_collate);
        set_internal("lc_ctype", database.locale->lc_ctype);
        const std::string& encoding = database.locale->encoding;
        process_.use.encoding = static_cast<std::uint8_t>(find_encoding(encoding)->number);
        set_internal("server_encoding", encoding);
        TRY(set_initial("client_encoding", encoding, SettingSource::kDefault));
    }
    set_internal("data_directory", process_.node.options.data_directory);
    set_internal("port", std::to_string(process_.node.options.port));
    set_internal("listen_addresses", process_.node.options.listen_address);
    set_internal("max_connections", std::to_string(process_.node.options.max_connections));
    process_.slot->set_deadlock_timeout(std::chrono::milliseconds(integer("deadlock_timeout")));
    set_internal("config_file", process_.node.setting_files->main_file());
    for (const auto& [name, value] : process_.node.options.shown_options) set_internal(name, value);
    apply_reloaded_files();
    auto take = [&](const std::vector<std::string>& settings, SettingSource source) {
        for (const std::string& setting : settings) {
            const std::size_t equals = setting.find('=');
            // A stored value that this server version rejects must not prevent the login.
            (void)set_initial(setting.substr(0, equals), setting.substr(equals + 1), source);
        }
    };
    if (const RoleDescriptor* holder = catalog ? catalog->role(kBootstrapRole) : nullptr) {
        for (const auto& [in, settings] : holder->settings)
            if (in == kGlobalSettings) take(settings, SettingSource::kAllRoles);
    }
    take(database.settings, SettingSource::kDatabase);
    for (const auto& [in, settings] : role.settings) {
        if (in == kInvalidOid) take(settings, SettingSource::kRole);
        if (in == database.oid) take(settings, SettingSource::kRoleInDatabase);
    }
    for (const auto& [name, value] : process_.options.settings) {
        // As in PostgreSQL, the session always begins as the role that logged in.
        if (same_setting_word(name, "session_authorization")) continue;
        Status taken = set_initial(name, value);
        if (!taken.ok()) return taken.take_error().severity(Severity::kFatal);
    }
    if (!process_.options.application_name.empty())
        TRY(set_initial("application_name", process_.options.application_name));
    return {};
}

void SessionSettings::apply_reloaded_files() {
    const std::uint64_t generation = process_.node.setting_files->generation();
    if (std::exchange(files_generation_, generation) == generation) return;
    take_from_files(process_.node.setting_files->values());
}

void SessionSettings::refresh_hot(const SettingSpec& spec, const std::string& value) {
    if (spec.name == "default_transaction_isolation") {
        hot_.default_uncommitted = value == "read uncommitted";
        hot_.default_options.isolation = isolation_level_named(value);
    }
    if (spec.name == "default_transaction_read_only")
        hot_.default_options.read_only = value == "on";
    if (spec.name == "default_transaction_deferrable")
        hot_.default_options.deferrable = value == "on";
    if (spec.name == "statement_timeout") hot_.statement_timeout_ms = std::stoll(value);
    if (spec.name == "idle_session_timeout") hot_.idle_timeout_ms = std::stoll(value);
    if (spec.name == "idle_in_transaction_session_timeout")
        hot_.idle_in_transaction_timeout_ms = std::stoll(value);
    if (spec.name == "tcp_keepalives_idle") hot_.tcp.idle_seconds = std::stoi(value);
    if (spec.name == "tcp_keepalives_interval") hot_.tcp.interval_seconds = std::stoi(value);
    if (spec.name == "tcp_keepalives_count") hot_.tcp.probes = std::stoi(value);
    if (spec.name == "tcp_user_timeout") hot_.tcp.user_timeout_ms = std::stoi(value);
    if (spec.name == "work_mem")
        hot_.work_mem_bytes = static_cast<std::size_t>(std::stoll(value)) * 1024;
    if (spec.name == "gin_pending_list_limit")
        hot_.pending_list_bytes = static_cast<std::size_t>(std::stoll(value)) * 1024;
    if (spec.name == "hash_mem_multiplier") hot_.hash_mem_multiplier = std::stod(value);
    if (spec.name == "max_parallel_workers_per_gather") hot_.parallel = value != "0";
    if (spec.name == "read_from") {
        hot_.reads_from_follower = value != "leader";
        hot_.reads_without_leader = value == "local";
    }
    if (spec.name == "session_replication_role") hot_.enforces_foreign_keys = value != "replica";
    if (spec.name == "aerolith.cardinality_feedback") hot_.uses_row_feedback = value == "on";
    if (spec.name == "aerolith.query_cache") hot_.caches_queries = value == "on";
    if (spec.name == "row_security") hot_.row_security = value == "on";
    if (spec.name == "standard_conforming_strings") hot_.strings_have_escapes = value == "off";
    if (spec.name == "client_encoding")
        hot_.client_encoding =
            client_conversion(*find_encoding(value), *find_encoding(process_.use.encoding)).value();
    if (spec.name == "plpgsql.extra_errors")
        hot_.extra_checks.errors = *plpgsql::parse_extra_checks(spec.name, value);
    if (spec.name == "plpgsql.extra_warnings")
        hot_.extra_checks.warnings = *plpgsql::parse_extra_checks(spec.name, value);
    if (spec.name == "track_counts") hot_.counts_tables = value == "on";
    if (spec.name == "track_functions") {
        hot_.counts_plpgsql_calls = value != "none";
        hot_.counts_sql_calls = value == "all";
    }
    if (spec.name == "pg_stat_statements.track") {
        hot_.counts_statements = value != "none";
        hot_.counts_nested_statements = value == "all";
    }
    if (spec.name == "pg_stat_statements.track_planning") hot_.counts_planning = value == "on";
    if (spec.name == "log_statement") hot_.logs_statements = value != "none";
    if (spec.name == "log_duration") hot_.logs_durations = value == "on";
    if (spec.name.starts_with("log_min_duration_") || spec.name == "log_transaction_sample_rate") {
        const auto number = [&](std::string_view name) {
            return std::strtod((name == spec.name ? value : this->value(name)).c_str(), nullptr);
        };
        // Keep the lower of the two thresholds that are enabled. A sampled transaction has no threshold.
        const double all = number("log_min_duration_statement");
        const double some = number("log_min_duration_sample");
        const double lower = all < 0 || some < 0 ? std::max(all, some) : std::min(all, some);
        hot_.logged_statement_ms =
            number("log_transaction_sample_rate") > 0 ? 0 : static_cast<std::int64_t>(lower);
    }
    if (spec.name == "auto_explain.log_min_duration") hot_.logged_plan_ms = std::stoll(value);
    if (spec.name == "synchronous_commit") hot_.synchronous_commit = value != "off";
}

Status SessionSettings::changed(const SettingSpec& spec, std::string& value) {
    TRY(check_setting(spec, value));
    TRY(apply_format_setting(spec, value, format_));
    if (spec.name == "DateStyle") value = date_style_text(format_);
    if (spec.name == "TimeZone") value = format_.time_zone_name;
    if (spec.name == "client_encoding")
        value = TRY(client_encoding_name(value, *find_encoding(process_.use.encoding)));
    TRY(on_valid_change(spec, value));
    if (spec.name == "aerolith.announced_version") {
        const PostgresVersion& version =
            *std::ranges::find(kPostgresVersions, value, &PostgresVersion::major);
        set_internal("server_version", std::string(version.text));
        set_internal("server_version_num", std::string(version.number));
        if (process_.client) process_.client->parameter_status("server_version", version.text);
    }
    if (spec.name == "lock_timeout")
        process_.slot->set_lock_timeout(std::chrono::milliseconds(std::stoll(value)));
    if (spec.name == "deadlock_timeout")
        process_.slot->set_deadlock_timeout(std::chrono::milliseconds(std::stoll(value)));
    if (spec.name == "track_activities") {
        const std::lock_guard lock(process_.activity->mutex);
        std::string& state = process_.activity->state;
        if (value == "off")
            state = "disabled";
        else if (state == "disabled")
            state = process_.use.text.empty() ? "idle" : "active";
    }
    if (spec.name == "log_lock_waits")
        process_.slot->locks().wait_timer =
            value == "on" ? &process_.activity->lock_waits : nullptr;
    if (spec.name == "log_min_messages")
        process_.activity->logs_messages = value != "fatal" && value != "panic";
    if (spec.name == "log_min_error_statement")
        process_.activity->logs_statements = value != "fatal" && value != "panic";
    if (spec.name == "transaction_timeout" && !process_.options.client_address.empty())
        transaction_timer.set_limit(std::chrono::milliseconds(std::stoll(value)));
    refresh_hot(spec, value);
    if (may_affect_plans(spec) && value != Settings::value(spec.name)) ++planning_version_;
    static constexpr std::string_view kReported[] = {"application_name",
                                                     "client_encoding",
                                                     "DateStyle",
                                                     "default_transaction_read_only",
                                                     "IntervalStyle",
                                                     "TimeZone",
                                                     "is_superuser",
                                                     "session_authorization",
                                                     "standard_conforming_strings"};
    if (process_.client && std::ranges::find(kReported, spec.name) != std::end(kReported))
        process_.client->parameter_status(spec.name, value);
    if (spec.name == "application_name") {
        std::lock_guard lock(process_.activity->mutex);
        process_.activity->options.application_name = value;
    }
    return {};
}

std::vector<std::pair<std::string, std::string>> SessionSettings::reported() const {
    std::vector<std::pair<std::string, std::string>> reported;
    for (std::string_view name :
         {"application_name", "client_encoding", "DateStyle", "default_transaction_read_only",
          "in_hot_standby", "integer_datetimes", "IntervalStyle", "is_superuser", "server_encoding",
          "server_version", "session_authorization", "standard_conforming_strings", "TimeZone"}) {
        reported.emplace_back(name, value(name));
    }
    return reported;
}

void SessionSettings::show_transaction(const TransactionOptions& options,
                                       std::optional<bool> asked) {
    const bool uncommitted = asked.value_or(shown_uncommitted_);
    if (options.isolation != shown_options_.isolation || uncommitted != shown_uncommitted_) {
        static constexpr std::string_view kNames[] = {"read committed", "repeatable read",
                                                      "serializable"};
        bool other_name = uncommitted && options.isolation == IsolationLevel::kReadCommitted;
        set_internal("transaction_isolation",
                     std::string(other_name ? "read uncommitted"
                                            : kNames[static_cast<int>(options.isolation)]));
        shown_uncommitted_ = uncommitted;
    }
    if (options.read_only != shown_options_.read_only)
        set_internal("transaction_read_only", options.read_only ? "on" : "off");
    if (options.deferrable != shown_options_.deferrable)
        set_internal("transaction_deferrable", options.deferrable ? "on" : "off");
    shown_options_ = options;
}

bool SessionSettings::is_sent_to_client(Severity severity) const {
    static constexpr std::string_view kLevels[] = {
        "debug5", "debug4", "debug3", "debug2", "debug1", "log", "notice", "warning", "error"};
    const std::string& least = value("client_min_messages");
    auto rank = static_cast<std::size_t>(std::ranges::find(kLevels, least) - std::begin(kLevels));
    std::size_t own = severity == Severity::kWarning  ? 7
                      : severity == Severity::kNotice ? 6
                      : severity == Severity::kDebug  ? 4
                                                      : 5;
    return severity == Severity::kInfo || own >= rank;
}

}  // namespace aerolith
