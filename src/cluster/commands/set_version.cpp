#include "cluster/commands/set_version.h"

#include "cluster/membership/cluster_version.h"

namespace aerolith {

bool SetVersion::is_too_new() const {
    return version > newest_cluster_version();
}

}  // namespace aerolith
