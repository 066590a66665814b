#pragma once

#include "session/instance.h"

namespace aerolith {

/// Formats the usage of this node's tenants and resource groups in the Prometheus text exposition format.
Result<std::string> tenant_metrics_text(Instance::Parts& node);

}  // namespace aerolith
