#pragma once

#include "features/cluster_configuration/stored_configuration.h"
#include "runtime/scheduler.h"
#include "session/feature.h"

namespace aerolith {

/// The configuration of one node, in the form that nodes exchange.
struct ConfigurationReport {
    struct Setting {
        std::string name, value;
        void fields(auto& archive) { archive(name, value); }
    };
    /// `error` is the reason why the node could not apply the cluster's or its own configuration.
    struct Item {
        std::string value, error;
        void fields(auto& archive) { archive(value, error); }
    };

    std::vector<Setting> settings;  ///< those of the files and the command line
    std::string settings_error;
    Item hba, master_key;
    std::int64_t master_key_version = 0;  ///< the last one that the node has tried to apply

    void fields(auto& archive) {
        archive(settings, settings_error, hba, master_key, master_key_version);
    }
};

/// Returns the rules for TCP, one on each line, in a canonical form.
std::string describe_host_rules(const std::vector<AccessRule>& rules);

/// Copies the cluster's configuration into files of the data directory, where it also applies during startup and
/// without a quorum, and makes the server reload them.
class NodeConfigurator final : public NodeHooks {
  public:
    explicit NodeConfigurator(Instance::Parts& node);

    /// Thread-safe.
    ConfigurationReport report();
    /// Returns report() to another node.
    static Result<std::string> serve(std::uint64_t caller, std::string_view request,
                                     Instance::Parts& node);
    void stop() override { service_.reset(); }

  private:
    struct File {
        const char* name;
        ConfigurationPart StoredConfiguration::*part;
        /// Runs before the file is written.
        Status (*prepare)(const std::string& text, Instance::Parts& node);
        std::int64_t applied = 0;  // a version; written under mutex_
        Deadline retry{0};
        std::string error = {};  // under mutex_
    };

    void step();
    /// Returns whether the file has changed.
    Result<bool> update(const File& file, const ConfigurationPart& part);

    Instance::Parts& node_;
    std::mutex mutex_;
    File settings_, hba_, master_key_;
    std::unique_ptr<Service> service_;
};

inline constexpr NodeService kConfigurationReports{"configuration", NodeConfigurator::serve};

}  // namespace aerolith
