#pragma once

#include "session/instance.h"
#include "storage/encoding/fields.h"

namespace aerolith {

/// One metric of a node, in the form that nodes exchange.
struct NodeMetric {
    std::string name;
    std::string label;  ///< label name and value, such as "node 2"; empty if unlabeled
    std::int64_t value = 0;
    std::string unit, help;
    /// The Prometheus metric type. It is not sent to other nodes. Histogram buckets have labels such as "le 0.001", in
    /// seconds.
    enum class Kind : std::uint8_t { kGauge, kCounter, kBucket } kind = Kind::kGauge;

    template <class Archive>
    void fields(Archive& archive) {
        archive(name, label, value, unit, help);
    }
};

/// Collects metrics.
class MetricList {
  public:
    void add(std::string_view name, std::uint64_t value, std::string_view unit,
             std::string_view help, std::string label = {}) {
        metrics_.push_back({std::string(name), std::move(label), static_cast<std::int64_t>(value),
                            std::string(unit), std::string(help)});
    }
    /// Adds a metric that only increases.
    void count(std::string_view name, std::uint64_t value, std::string_view unit,
               std::string_view help, std::string label = {},
               NodeMetric::Kind kind = NodeMetric::Kind::kCounter) {
        add(name, value, unit, help, std::move(label));
        metrics_.back().kind = kind;
    }
    std::vector<NodeMetric> take() { return std::move(metrics_); }

  private:
    std::vector<NodeMetric> metrics_;
};

/// Returns the current values of all metrics of this node.
std::vector<NodeMetric> node_metrics(Instance::Parts& parts);

}  // namespace aerolith
