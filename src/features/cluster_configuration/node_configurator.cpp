#include "features/cluster_configuration/node_configurator.h"

#include <charconv>

#include "common/unmetered.h"
#include "session/instance_parts.h"
#include "storage/encryption/key_manager.h"

namespace aerolith {
namespace {

constexpr std::string_view kClusterFileHead =
    "# Do not edit this copy of the cluster's configuration. Version ";

Status accept_any_settings(const std::string&, Instance::Parts&) {
    return {};
}

/// A node does not start with rules that it cannot parse, such as those of a newer version.
Status check_rules_are_known(const std::string& text, Instance::Parts& node) {
    TRY(node.options.parse_cluster_rules(text, nullptr));
    return {};
}

/// Also runs if the node already has this source, because the source may now provide another key.
Status adopt_master_key(const std::string& source, Instance::Parts& node) {
    if (!source.empty()) TRY(node.storage->encryption().set_master_key(source));
    return {};
}

}  // namespace

std::string describe_host_rules(const std::vector<AccessRule>& rules) {
    std::vector<std::string> lines;
    for (const AccessRule& rule : rules) {
        if (!rule.type.starts_with("host")) continue;
        std::string line = fmt::format("{} {} {} {} ", rule.type, fmt::join(rule.databases, ","),
                                       fmt::join(rule.users, ","), rule.address);
        line += rule.netmask.empty() ? rule.method : rule.netmask + " " + rule.method;
        for (const std::string& option : rule.options) line += " " + option;
        lines.push_back(std::move(line));
    }
    return fmt::to_string(fmt::join(lines, "\n"));
}

NodeConfigurator::NodeConfigurator(Instance::Parts& node)
    : node_(node),
      settings_{kClusterSettingsFile, &StoredConfiguration::settings, accept_any_settings},
      hba_{kClusterHbaFile, &StoredConfiguration::hba, check_rules_are_known},
      master_key_{"/master_key.cluster.conf", &StoredConfiguration::master_key, adopt_master_key} {
    if (!node.options.reload) return;
    service_ =
        thread_scheduler().start_service({"configuration", {}, std::chrono::seconds(1)}, [this] {
            step();
            return false;
        });
    service_->wake();
}

Result<bool> NodeConfigurator::update(const File& file, const ConfigurationPart& part) {
    const std::string path = node_.options.data_directory + file.name;
    const std::string old =
        TRY(system_disk().exists(path)) ? TRY(system_disk().read_file(path)) : "";
    std::int64_t version = 0;
    if (old.starts_with(kClusterFileHead))
        std::from_chars(old.data() + kClusterFileHead.size(), old.data() + old.size(), version);
    const std::string text = fmt::format("{}{}\n{}", kClusterFileHead, part.version, part.text);
    // The store can return to an earlier state while it replays the log after a crash.
    if (version > part.version || text == old) return false;
    TRY(file.prepare(part.text, node_));
    TRY(system_disk().replace_file(path, text));
    return true;
}

void NodeConfigurator::step() {
    const Result<StoredConfiguration> stored = read_stored_configuration(*node_.storage);
    if (!stored.ok()) return;  // the view reports the error
    for (File* file : {&settings_, &hba_, &master_key_}) {
        const ConfigurationPart& part = (*stored).*file->part;
        if (part.version == 0 || (part.version == file->applied && !file->retry.passed())) continue;
        const Result<bool> changed = update(*file, part);
        file->retry = changed.ok() ? Deadline::never() : Deadline::after(std::chrono::seconds(5));
        if (changed.ok() && *changed && file != &master_key_) node_.options.reload();
        const std::string error = changed.ok() ? "" : changed.error().message();
        const std::lock_guard lock(mutex_);
        file->applied = part.version;
        if (std::exchange(file->error, error) != error && !error.empty())
            node_.report(Severity::kWarning,
                         fmt::format("could not apply the cluster's {}, and will retry: {}",
                                     file->name + 1, error));
    }
}

ConfigurationReport NodeConfigurator::report() {
    const Unmetered unmetered;  // a statement must not be paused while it holds a mutex
    ConfigurationReport report;
    for (auto& [name, value] : node_.setting_files->values())
        report.settings.push_back({name, std::move(value)});
    if (const Result<std::vector<FileSetting>> lines = node_.setting_files->read(); !lines.ok())
        report.settings_error = lines.error().message();
    else
        for (const FileSetting& line : *lines)
            if (!line.error.empty())
                report.settings_error =
                    fmt::format("{} in file \"{}\" line {}", line.error, line.file, line.line);

    if (const Result<std::vector<AccessRule>> rules = node_.options.access_rules(); !rules.ok()) {
        report.hba.error = rules.error().message();
    } else {
        report.hba.value = describe_host_rules(*rules);
        for (const AccessRule& rule : *rules)
            if (!rule.error.empty())
                report.hba.error = fmt::format("{} in line {}", rule.error, rule.line);
    }
    report.master_key.value = node_.storage->encryption().status().keyring.source;

    const std::lock_guard lock(mutex_);
    if (!settings_.error.empty()) report.settings_error = settings_.error;
    if (!hba_.error.empty()) report.hba.error = hba_.error;
    report.master_key.error = master_key_.error;
    report.master_key_version = master_key_.applied;
    return report;
}

Result<std::string> NodeConfigurator::serve(std::uint64_t, std::string_view,
                                            Instance::Parts& node) {
    const std::lock_guard lock(node.open_mutex);
    if (!node.is_open)
        return Error(SqlState::kCannotConnectNow, "the node is starting up or shutting down");
    // The report can contain credentials, such as an LDAP password.
    if (forbids_cluster_configuration(*node.storage))
        return not_supported("reading the configuration of another node in byzantine mode");
    return encode_fields(node.feature<NodeConfigurator>().report());
}

}  // namespace aerolith
