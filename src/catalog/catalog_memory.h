#pragma once

#include <cstdint>
#include <map>

#include "common/oid.h"
#include "common/statement_meter.h"

namespace aerolith {

/// Bytes of memory by the role that owns the objects. Objects without an owner are listed under kInvalidOid.
using BytesByRole = std::map<Oid, std::int64_t>;

/// Counts memory of a catalog object as resident, for its owner, until it is destroyed. Thread-safe.
class CatalogCharge {
  public:
    CatalogCharge(Oid owner, std::int64_t bytes);
    ~CatalogCharge();
    CatalogCharge(const CatalogCharge&) = delete;
    CatalogCharge& operator=(const CatalogCharge&) = delete;

  private:
    const Oid owner_;
    const std::int64_t bytes_;
};

/// Charges the calling fiber's allocations to no session during its lifetime, for memory that all sessions share. Unlike
/// under Unmetered, the types that the fiber looks up can be freed afterwards.
class SharedAllocations final : StopRequest {
  public:
    SharedAllocations() = default;
    ~SharedAllocations() { StatementMeter::exchange(outer_); }

  private:
    Error error() const override { return Error(SqlState::kInternalError, "never cancelled"); }

    StatementUse use_{*this};
    StatementMeter meter_{use_};
    StatementMeter* const outer_ = StatementMeter::exchange(&meter_);
};

// The memory of all catalogs of the process. docs/operations/memory.md describes the rules. Thread-safe.
namespace catalog_memory {

/// Returns the sum of all CatalogCharge objects: current, outdated and uncommitted versions.
std::int64_t resident_bytes();
std::int64_t resident_bytes(Oid owner);
BytesByRole resident_by_owner();
/// Returns the number of CatalogCharge objects that have been destroyed.
std::uint64_t releases();

/// Returns the memory that the objects of all ordinary roles may take together, in all databases.
std::int64_t budget();
/// Sets the budget. 0 means a quarter of the memory limit.
void set_budget(std::int64_t bytes);
/// Returns the memory that the definition, or the statistics, of one object may take.
inline std::int64_t object_limit() {
    return budget() / 8;
}

}  // namespace catalog_memory
}  // namespace aerolith
