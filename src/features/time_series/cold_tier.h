#pragma once

#include "functions/function.h"
#include "session/state/session_context.h"
#include "session/state/session_hooks.h"

// Writes and reads the partitions of the cold tier; see docs/internals/cold-tier.md.
namespace aerolith {

/// Moves the rows of a leaf partition to Parquet objects, in the session's transaction. Blocks the partition's writers only after
/// the upload, unless they have changed it meanwhile. Returns false if it is cold already or no longer exists. The caller has
/// checked the privileges.
Result<bool> freeze_partition(Oid partition, SessionContext& session);

/// The objects that a session has read in its transaction. A scan on the inner side of a join runs many times.
class ColdObjectCache final : public SessionHooks {
  public:
    using Bytes = std::shared_ptr<const std::string>;

    Bytes find(const std::string& name) const {
        return objects_.contains(name) ? objects_.at(name) : nullptr;
    }
    void add(const std::string& name, const Bytes& bytes);
    void end_transaction() override {
        objects_.clear();
        bytes_ = 0;
    }

  private:
    std::map<std::string, Bytes> objects_;
    std::size_t bytes_ = 0;
};

/// Implements cold_scan_routine().
Result<std::unique_ptr<SetSource>> open_cold_scan(std::span<const Value> arguments,
                                                  SessionContext& session, ColdObjectCache& cache);

}  // namespace aerolith
