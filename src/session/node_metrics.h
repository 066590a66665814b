#pragma once

#include "session/instance.h"
#include "storage/fields.h"

namespace aerolith {

/// A number that a node counts or measures, as nodes tell it each other.
struct NodeMetric {
    std::string name;
    std::string label;  ///< which of several, "node 2"; empty: there is one
    std::int64_t value = 0;
    std::string unit, help;
    /// Known only at the node itself. The buckets of a histogram have labels "le 0.001", in seconds.
    enum class Kind : std::uint8_t { kGauge, kCounter, kBucket } kind = Kind::kGauge;

    template <class Archive>
    void fields(Archive& archive) {
        archive(name, label, value, unit, help);
    }
};

/// Of this node, now.
std::vector<NodeMetric> node_metrics(Instance::Parts& parts);

}  // namespace aerolith
