#pragma once

#include "common/result.h"
#include "storage/encoding/fields.h"

// One system row, which every node has and backups omit. On-disk format; do not change:
//   system index 38: key = only the index, value = the fields of a StoredConfiguration
namespace aerolith {

class NodeStorage;

/// The text of one configuration file.
struct ConfigurationPart {
    /// The time of the last change, in microseconds since 1970, and greater with each change. 0 if it was never set.
    std::int64_t version = 0;
    std::string text;

    bool operator==(const ConfigurationPart&) const = default;
    void fields(auto& archive) { archive(version, text); }
};

/// The configuration that applies to all nodes.
struct StoredConfiguration {
    ConfigurationPart settings, hba, master_key;

    static std::string key() {
        constexpr std::uint32_t kConfigurationIndex = 38;
        return with_big_endian({}, kConfigurationIndex);
    }
    bool operator==(const StoredConfiguration&) const = default;
    void fields(auto& archive) { archive(settings, hba, master_key); }
};

/// Returns whether the nodes do not trust each other, so that none may configure the others.
bool forbids_cluster_configuration(NodeStorage& storage);
/// Returns the configuration that this node has applied from the log, or an empty one if it is forbidden.
Result<StoredConfiguration> read_stored_configuration(NodeStorage& storage);

}  // namespace aerolith
