#include "features/cluster_configuration/compare_nodes.h"

#include "features/cluster_configuration/node_configurator.h"
#include "functions/set/value_rows.h"
#include "runtime/timeout_scale.h"
#include "session/instance_parts.h"
#include "session/settings/setting_values.h"
#include "session/state/session_context.h"

namespace aerolith {
namespace {

using OptionalText = std::optional<std::string>;

/// Adds the rows of aerolith.node_configuration.
class ConfigurationRows {
  public:
    /// Requests the reports of all members.
    Status collect(Instance::Parts& node, CancelToken& cancel) {
        const RaftNode self = node_of(*node.storage);
        reports_[self] = node.feature<NodeConfigurator>().report();
        ClusterNode* cluster = node.storage->cluster();
        if (!cluster) return {};
        for (const auto& [other, address] : TRY(cluster->membership().members())) {
            if (other == self) continue;
            const Result<std::string> answer = cluster->network().call(
                other, PeerService::kSessions, kConfigurationReports.request(""),
                Deadline::after(std::chrono::seconds(2) * failure_timeout_scale), &cancel);
            TRY(cancel.check());
            if (answer.ok())
                reports_[other] = TRY(decode_fields<ConfigurationReport>(*answer));
            else
                add(other, {}, {}, {}, true, answer.error().message());
        }
        return {};
    }

    void add_settings(const std::string& cluster_text) {
        std::map<std::string, OptionalText> of_cluster;
        for (const auto& [node, report] : reports_) {
            for (const auto& setting : report.settings) of_cluster[setting.name];
            if (!report.settings_error.empty())
                add(node, "postgresql.conf", {}, {}, true, report.settings_error);
        }
        for (const FileSetting& line : parse_setting_file("", cluster_text))
            of_cluster[line.name] = shown(line.name, line.value);
        for (const auto& [name, wanted] : of_cluster)
            compare(name, wanted, [&name = name](const ConfigurationReport& report) {
                const auto set =
                    std::ranges::find(report.settings, name, &ConfigurationReport::Setting::name);
                return Found{
                    shown(name, set == report.settings.end() ? OptionalText() : set->value), ""};
            });
    }

    void add_item(const std::string& name, const std::string& wanted,
                  ConfigurationReport::Item ConfigurationReport::*item) {
        compare(name, unless_empty(wanted), [item](const ConfigurationReport& report) {
            return Found{unless_empty((report.*item).value), (report.*item).error};
        });
    }

    /// A node with the right source can still need the key that the source provided earlier.
    void add_master_key(const ConfigurationPart& wanted) {
        for (auto& [node, report] : reports_)
            if (report.master_key_version < wanted.version)
                report.master_key.error = "the node has not applied the latest change yet";
        add_item("master_key", wanted.text, &ConfigurationReport::master_key);
    }

    PendingRows take() { return std::move(rows_); }

  private:
    struct Found {
        OptionalText value;
        std::string error;
    };

    static OptionalText unless_empty(const std::string& text) {
        return text.empty() ? OptionalText() : text;
    }

    /// Returns the value as SHOW prints it, so that 1s and 1000ms are equal.
    static OptionalText shown(const std::string& name, const OptionalText& value) {
        const SettingSpec* spec = find_setting(name);
        if (!spec) return value;
        const Result<std::string> canonical =
            canonical_setting(*spec, value ? std::string_view(*value) : spec->default_value);
        return canonical.ok() ? shown_setting_value(*spec, *canonical) : value;
    }

    /// Without a value of the cluster, compares each node with the most frequent value.
    void compare(const std::string& name, const OptionalText& wanted,
                 const std::function<Found(const ConfigurationReport&)>& find) {
        std::map<OptionalText, int> counts;
        for (const auto& [node, report] : reports_) ++counts[find(report).value];
        const OptionalText& usual = std::ranges::max_element(counts, {}, [](const auto& each) {
                                        return each.second;
                                    })->first;
        for (const auto& [node, report] : reports_) {
            const Found found = find(report);
            add(node, name, found.value, wanted,
                found.value != (wanted ? wanted : usual) || !found.error.empty(), found.error);
        }
    }

    void add(RaftNode node, const OptionalText& name, const OptionalText& value,
             const OptionalText& wanted, bool differs, const std::string& error) {
        const auto text = [](const OptionalText& of) { return of ? Value::text(*of) : no_text(); };
        rows_.push_back({Value::int4(static_cast<std::int32_t>(node)), text(name), text(value),
                         text(wanted), Value::boolean(differs), text(unless_empty(error))});
    }

    std::map<RaftNode, ConfigurationReport> reports_;
    PendingRows rows_;
};

}  // namespace

SetRows compare_configuration(std::span<const Value>, SessionContext& session) {
    Instance::Parts& node = session.parts();
    if (forbids_cluster_configuration(*node.storage))
        return not_supported("comparing the configuration of nodes in byzantine mode")
            .hint("Query pg_file_settings and pg_hba_file_rules on each node.");
    const StoredConfiguration stored = TRY(read_stored_configuration(*node.storage));
    ConfigurationRows rows;
    TRY(rows.collect(node, session.cancel_token()));
    rows.add_settings(stored.settings.text);
    rows.add_item(
        "pg_hba.conf",
        describe_host_rules(TRY(node.options.parse_cluster_rules(stored.hba.text, nullptr))),
        &ConfigurationReport::hba);
    rows.add_master_key(stored.master_key);
    return listed_rows(rows.take());
}

}  // namespace aerolith
