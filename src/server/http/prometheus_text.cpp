#include <map>

#include "server/http/routes.h"

namespace aerolith {
namespace {

/// Returns the metric's name by Prometheus conventions: with its base unit, and with _total for a counter.
std::string family_of(const NodeMetric& metric) {
    std::string name = "aerolith_" + metric.name;
    if (metric.unit == "B" && name.find("bytes") == name.npos) name += "_bytes";
    if (metric.unit == "s" || metric.unit == "us" || metric.kind == NodeMetric::Kind::kBucket)
        name += "_seconds";
    return metric.kind == NodeMetric::Kind::kCounter ? name + "_total" : name;
}

std::string sample_value(const NodeMetric& metric) {
    return metric.unit == "us" ? fmt::to_string(static_cast<double>(metric.value) / 1e6)
                               : fmt::to_string(metric.value);
}

/// Converts "node 2" to {node="2"}.
std::string label_set(std::string_view label) {
    if (label.empty()) return {};
    const std::size_t space = label.find(' ');
    return fmt::format("{{{}=\"{}\"}}", label.substr(0, space), label.substr(space + 1));
}

/// Keeps only the maximum of each metric over all replication slots, because their names require a login.
void hide_slot_names(std::vector<NodeMetric>& metrics) {
    const auto is_of_slot = [](const NodeMetric& metric) {
        return metric.label.starts_with("slot ");
    };
    std::map<std::string, NodeMetric> highest;
    for (const NodeMetric& metric : metrics) {
        if (!is_of_slot(metric)) continue;
        NodeMetric& kept = highest.try_emplace(metric.name, metric).first->second;
        kept.value = std::max(kept.value, metric.value);
        kept.label.clear();
    }
    std::erase_if(metrics, is_of_slot);
    for (auto& [name, metric] : highest) metrics.push_back(std::move(metric));
}

}  // namespace

std::string prometheus_text(std::vector<NodeMetric> metrics) {
    constexpr std::string_view kTypes[] = {"gauge", "counter", "histogram"};
    hide_slot_names(metrics);
    // Sorting keeps each family together, and puts a histogram's sum after its buckets.
    std::ranges::stable_sort(metrics, {}, &NodeMetric::name);
    std::string text, family;
    const auto out = std::back_inserter(text);
    const NodeMetric* before = nullptr;
    for (const NodeMetric& metric : metrics) {
        if (before && before->kind == NodeMetric::Kind::kBucket &&
            metric.name == before->name + "_sum") {
            fmt::format_to(out, "{0}_sum {1}\n{0}_count {2}\n", family, sample_value(metric),
                           before->value);
        } else {
            if (!before || metric.name != before->name) {
                family = family_of(metric);
                fmt::format_to(out, "# HELP {0} {1}\n# TYPE {0} {2}\n", family, metric.help,
                               kTypes[static_cast<std::size_t>(metric.kind)]);
            }
            fmt::format_to(out, "{}{}{} {}\n", family,
                           metric.kind == NodeMetric::Kind::kBucket ? "_bucket" : "",
                           label_set(metric.label), sample_value(metric));
        }
        before = &metric;
    }
    return text;
}

}  // namespace aerolith
