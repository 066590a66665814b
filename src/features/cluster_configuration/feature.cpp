#include "session/feature.h"

#include "features/cluster_configuration/compare_nodes.h"
#include "features/cluster_configuration/node_configurator.h"
#include "runtime/blocking.h"
#include "security/master_key.h"
#include "session/instance_parts.h"
#include "session/state/session_context.h"
#include "session/state/session_hooks.h"

namespace aerolith {
namespace {

std::string text_or_empty(const Value& argument) {
    return argument.is_null() ? std::string() : std::string(argument.as<std::string_view>());
}

/// Replaces the text of one part in the session's transaction. `change` receives the old text, and validates the new.
Result<Value> change_configuration(
    SessionContext& session, SessionFeatures& features, std::string_view command,
    ConfigurationPart StoredConfiguration::*member,
    const std::function<Result<std::string>(const std::string& old)>& change) {
    // EXECUTE is not enough: each part can give control over the nodes.
    if (!session.roles().is_superuser())
        return Error(SqlState::kInsufficientPrivilege,
                     "must be superuser to configure the cluster");
    if (forbids_cluster_configuration(session.storage()))
        return not_supported("configuring all nodes at once in byzantine mode")
            .hint("The operator of each node must change its configuration.");
    TRY(features.check(&SessionHooks::before_bulk_access, BulkAccess::kOther, command));
    Transaction& transaction = session.transaction();
    if (transaction.read_only())
        return error(SqlState::kReadOnlySqlTransaction,
                     "cannot execute {} in a read-only transaction", command);
    const std::string key = StoredConfiguration::key();
    TRY(transaction.lock_row(key, RowLockMode::kUpdate));
    RowBuffer row;
    StoredConfiguration stored;
    if (TRY(transaction.latest(key, row)).exists())
        stored = TRY(decode_fields<StoredConfiguration>(row.view()));
    ConfigurationPart& part = stored.*member;
    part.text = TRY(change(part.text));
    constexpr std::size_t kMaxBytes = 1u << 20;
    if (part.text.size() > kMaxBytes)
        return Error(SqlState::kProgramLimitExceeded,
                     "a configuration file of the cluster cannot exceed 1 MB");
    part.version = std::max(part.version + 1, system_clock().wall_micros());
    TRY(transaction.put(key, encode_fields(stored), PutKind::kReplace));
    return void_value();
}

/// Returns the line for the configuration file. REQUIRES: `name` is canonical.
Result<std::string> cluster_setting_line(const std::string& name, const std::string& value) {
    // The statements that store these have rules of their own, such as a mandatory audit record.
    if (name.starts_with("pgaudit."))
        return not_supported("an audit setting in the cluster's configuration")
            .hint("Use ALTER ROLE ALL SET, which also applies to all nodes.");
    if (name == "aerolith.storage_quota" || name == "aerolith.shared_storage_quotas")
        return not_supported("a storage quota in the cluster's configuration")
            .hint("Use ALTER ROLE ... STORAGE QUOTA or ALTER DATABASE ... STORAGE QUOTA.");
    std::string line = setting_file_line(name, value);
    const std::vector<FileSetting> parsed = parse_setting_file("", line);
    if (parsed.size() == 1 && parsed[0].name == name && parsed[0].value == value) return line;
    return error(SqlState::kInvalidParameterValue,
                 "the value of parameter \"{}\" must not contain a newline", name);
}

Result<Value> set_cluster_setting(SessionContext& session, SessionFeatures& features,
                                  const std::vector<Value>& arguments) {
    const auto change = [&](const std::string& old) -> Result<std::string> {
        const std::string given = text_or_empty(arguments[0]), value = text_or_empty(arguments[1]);
        const bool resets = arguments[1].is_null();
        const std::string name = TRY(try_file_setting(
            given, resets ? std::nullopt : std::optional<std::string_view>(value)));
        std::string text;
        for (const FileSetting& line : parse_setting_file("", old))
            if (!same_setting_word(line.name, name))
                text += setting_file_line(line.name, line.value);
        return resets ? text : text + TRY(cluster_setting_line(name, value));
    };
    return change_configuration(session, features, "SET CLUSTER SETTING",
                                &StoredConfiguration::settings, change);
}

/// Fails if the rules would admit no client, or would not admit this session's client again.
Status check_no_lockout(const std::string& text, SessionContext& session) {
    const auto& parse = session.parts().options.parse_cluster_rules;
    const auto admits = [](const AccessRule& rule) { return rule.method != "reject"; };
    const auto lockout = [](std::string_view whom) {
        return error(SqlState::kObjectNotInPrerequisiteState, "the rules would lock out {}", whom);
    };
    if (std::ranges::none_of(TRY(parse(text, nullptr)), admits))
        return lockout("all TCP clients")
            .hint("Pass NULL to return to each node's own pg_hba.conf.");
    const SessionOptions& client = session.process().options;
    if (client.client_address == "[local]") return {};
    const std::vector<AccessRule> matched = TRY(parse(text, &client));
    if (matched.empty() || !admits(matched[0]))
        return lockout("this session's client")
            .hint(fmt::format(
                "Add a rule for user \"{}\", database \"{}\" and address {}, or connect "
                "through a node's Unix socket.",
                client.user, client.database, client.client_address));
    const RoleDescriptor* role = session.catalog().find_role(client.user);
    const std::string& method = matched[0].method;
    if ((method == "scram-sha-256" || method == "md5" || method == "password") && role &&
        role->password.empty())
        return lockout("this session's client")
            .hint(
                fmt::format("Role \"{}\" has no password. Set one with ALTER ROLE.", client.user));
    return {};
}

Result<Value> set_cluster_hba(SessionContext& session, SessionFeatures& features,
                              const std::vector<Value>& arguments) {
    const auto change = [&](const std::string&) -> Result<std::string> {
        std::string text = text_or_empty(arguments[0]);
        if (!arguments[0].is_null()) TRY(check_no_lockout(text, session));
        return text;
    };
    return change_configuration(session, features, "SET CLUSTER HBA", &StoredConfiguration::hba,
                                change);
}

Result<Value> set_cluster_master_key(SessionContext& session, SessionFeatures& features,
                                     const std::vector<Value>& arguments) {
    const auto change = [&](const std::string&) -> Result<std::string> {
        std::string source = text_or_empty(arguments[0]);
        if (arguments[0].is_null()) return source;
        Status opened;
        run_blocking(nullptr, [&](std::atomic<bool>&) {
            if (auto key = open_master_key(source, session.parts().options.data_directory);
                !key.ok())
                opened = key.take_error();
        });
        TRY(std::move(opened));
        return source;
    };
    return change_configuration(session, features, "SET CLUSTER MASTER KEY",
                                &StoredConfiguration::master_key, change);
}

template <auto call>
constexpr FunctionSpec configuration_call(Oid oid, std::string_view signature,
                                          std::string_view summary) {
    return on_null(volatile_(function(oid, signature, session_kernel<call>, summary)));
}

constexpr FunctionSpec kConfigurationCalls[] = {
    configuration_call<set_cluster_setting>(
        16175, "aerolith.set_cluster_setting(text, text) -> void",
        "Changes a setting on all nodes. A NULL value removes it."),
    configuration_call<set_cluster_hba>(
        16176, "aerolith.set_cluster_hba(text) -> void",
        "Sets the pg_hba.conf rules for TCP on all nodes. NULL removes them."),
    configuration_call<set_cluster_master_key>(
        16177, "aerolith.set_cluster_master_key(text) -> void",
        "Enables encryption at rest on all nodes, or changes their master key.")};
constexpr SetColumn kConfigurationColumns[] = {
    {"node", type_oid::kInt4},          {"name", type_oid::kText},    {"value", type_oid::kText},
    {"cluster_value", type_oid::kText}, {"differs", type_oid::kBool}, {"error", type_oid::kText}};
constexpr SetFunctionSpec kConfigurationSets[] = {session_set<compare_configuration>(
    16178, "aerolith.compare_configuration() -> setof record",
    "Returns the rows of aerolith.node_configuration.", kConfigurationColumns)};

}  // namespace

Feature cluster_configuration_feature() {
    return {.functions = {kConfigurationCalls},
            .set_functions = {kConfigurationSets},
            .node_services = {kConfigurationReports},
            .node_hooks = make_node_hooks<NodeConfigurator>};
}

}  // namespace aerolith
