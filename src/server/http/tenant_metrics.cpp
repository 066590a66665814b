#include "server/http/tenant_metrics.h"

#include "session/instance_parts.h"
#include "session/monitor/tenant_record.h"

namespace aerolith {
namespace {

std::string escaped_label(std::string_view name, std::string_view value) {
    std::string text = fmt::format("{}=\"", name);
    for (const char c : value) {
        if (c == '\\' || c == '"' || c == '\n') text += '\\';
        text += c == '\n' ? 'n' : c;
    }
    return text + '"';
}

/// The values of one metric by their labels.
using LabeledValues = std::map<std::string, double>;

void append_family(std::string& text, std::string_view name, std::string_view type,
                   std::string_view help, const LabeledValues& values) {
    text += fmt::format("# HELP aerolith_{0} {1}\n# TYPE aerolith_{0} {2}\n", name, help, type);
    for (const auto& [labels, value] : values)
        text += fmt::format("aerolith_{}{{{}}} {}\n", name, labels, value);
}

}  // namespace

Result<std::string> tenant_metrics_text(Instance::Parts& node) {
    const CatalogPtr catalog = TRY(node.catalog(kInvalidOid));
    LabeledValues totals[std::size(kUsageTotals)], memory, temp;
    for (const TenantRecord& record : tenant_records(node)) {
        const RoleDescriptor* role = catalog->role(record.tenant.role);
        const auto database = catalog->databases().find(record.tenant.database);
        const std::string group = record.group_name(*catalog);
        if (!role || database == catalog->databases().end() || group.empty()) continue;
        const std::string of_group = escaped_label("resource_group", group);
        const std::string of_role = of_group + "," + escaped_label("role", role->name);
        const std::string of_tenant =
            of_role + "," + escaped_label("database", database->second->name);
        for (std::size_t i = 0; i < std::size(totals); ++i)
            totals[i][of_tenant] =
                static_cast<double>(record.totals[i]) / (kUsageTotals[i].is_time ? 1e9 : 1);
        const std::string& of_share = record.share == role->oid ? of_role : of_group;
        memory[of_share] = static_cast<double>(record.share_memory_bytes);
        temp[of_share] = static_cast<double>(record.share_temp_bytes);
    }
    std::string text;
    for (std::size_t i = 0; i < std::size(totals); ++i) {
        const UsageTotal& total = kUsageTotals[i];
        append_family(text,
                      fmt::format("tenant_{}{}_total", total.name, total.is_time ? "_seconds" : ""),
                      "counter", total.help, totals[i]);
    }
    append_family(text, "resource_group_memory_bytes", "gauge",
                  "Memory that the resource group uses.", memory);
    append_family(text, "resource_group_temp_bytes", "gauge",
                  "Size of the resource group's temporary files.", temp);
    MetricList added;
    for (const auto& feature : node.features) feature->add_tenant_metrics(added);
    std::map<std::pair<std::string, std::string>, LabeledValues> gauges;  // by name and help
    for (const NodeMetric& metric : added.take()) {
        const std::string_view label = metric.label;
        const std::size_t space = label.find(' ');
        gauges[{metric.name, metric.help}][escaped_label(
            label.substr(0, space), label.substr(space + 1))] = static_cast<double>(metric.value);
    }
    for (const auto& [family, values] : gauges)
        append_family(text, family.first, "gauge", family.second, values);
    return text;
}

}  // namespace aerolith
