#pragma once

#include <string_view>
#include <vector>

#include "catalog/catalog.h"
#include "common/tenant.h"
#include "session/instance.h"

namespace aerolith {

/// A total of TenantUsage, as the views and metrics show it.
struct UsageTotal {
    std::string_view name;
    std::atomic<std::int64_t> TenantUsage::*total;
    bool is_time;  ///< in nanoseconds
    std::string_view help;
};

inline constexpr UsageTotal kUsageTotals[] = {
    {"statements", &TenantUsage::statements, false,
     "Number of statements that the tenant has begun."},
    {"cpu_time", &TenantUsage::cpu_nanos, true, "CPU time that the tenant has used."},
    {"wait_time", &TenantUsage::wait_nanos, true,
     "Time that the tenant has waited for admission, CPU or I/O."},
    {"rows_read", &TenantUsage::rows_read, false,
     "Number of rows that the tenant's scans have read."},
    {"rows_written", &TenantUsage::rows_written, false,
     "Number of rows that the tenant has inserted, updated or deleted."},
    {"bytes_read", &TenantUsage::bytes_read, false,
     "Size of the rows that the tenant's scans have read."},
    {"bytes_written", &TenantUsage::bytes_written, false,
     "Size of the rows and index entries that the tenant has written."},
};

/// The state of one Tenant, in the form that nodes exchange.
struct TenantRecord {
    TenantId tenant;
    Oid share = kInvalidOid;
    std::vector<std::int64_t> totals{};    ///< in the order of kUsageTotals
    std::vector<std::int32_t> sessions{};  ///< process ids
    std::int64_t share_memory_bytes = 0, share_temp_bytes = 0;

    /// Returns the name of the resource group, or an empty string if it has been dropped.
    std::string group_name(const Catalog& catalog) const;
    void fields(auto& archive) {
        archive(tenant, share, totals, sessions, share_memory_bytes, share_temp_bytes);
    }
};

/// Returns the tenants that have used this node since it started.
std::vector<TenantRecord> tenant_records(Instance::Parts& node);

}  // namespace aerolith
