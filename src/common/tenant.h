#pragma once

#include <atomic>
#include <compare>
#include <cstdint>

#include "common/oid.h"

namespace aerolith {

struct ShareSchedule;

/// The limits of a resource group on each node. Zero means no limit. Any thread may read them while they change.
struct ResourceLimits {
    std::atomic<std::int64_t> cpu_weight{100};
    std::atomic<std::int64_t> cpu_cap_percent{0};  ///< of all cores of the node
    std::atomic<std::int64_t> memory_bytes{0};
    std::atomic<std::int64_t> concurrency{0};   ///< running statements
    std::atomic<std::int64_t> queue_length{0};  ///< statements that wait for admission
    std::atomic<std::int64_t> io_bytes_per_second{0};
    std::atomic<std::int64_t> temp_bytes{0};
    std::atomic<std::int64_t> statement_time_ms{0};
    std::atomic<std::int64_t> work_mem_bytes{0};
};

/// The work that competes for a node's resources as one unit: that of a resource group, or that of one role without a
/// group. Lives as long as the process. Thread-safe.
struct ResourceShare {
    const Oid id;  ///< the OID of the resource group or of the role
    ResourceLimits limits{};
    std::atomic<std::int64_t> memory_bytes{0};
    std::atomic<std::int64_t> temp_bytes{0};
    std::atomic<ShareSchedule*> schedule{nullptr};  ///< see ShareScheduler::of()
};

/// Totals since the node started.
struct TenantUsage {
    std::atomic<std::int64_t> statements{0};
    std::atomic<std::int64_t> cpu_nanos{0};
    std::atomic<std::int64_t> wait_nanos{0};  ///< waiting for admission, CPU or I/O
    std::atomic<std::int64_t> rows_read{0};
    std::atomic<std::int64_t> rows_written{0};
    std::atomic<std::int64_t> bytes_read{0};
    std::atomic<std::int64_t> bytes_written{0};
};

/// Identifies a tenant on any node. An invalid role denotes the node's own work.
struct TenantId {
    Oid role = kInvalidOid;
    Oid database = kInvalidOid;
    auto operator<=>(const TenantId&) const = default;
    void fields(auto& archive) { archive(role, database); }
};

struct Tenant;

/// The memory that is charged to a tenant now. Only MemoryCharge changes it.
struct TenantMemory {
    std::atomic<std::int64_t> bytes{0};
    std::atomic<bool> is_listed{false};  ///< in MemoryCharge::tenants()
    Tenant* next = nullptr;
};

/// One role in one database on this node, which is the unit of billing. Lives as long as the process. Thread-safe.
/// When the role gets another share, its sessions get another Tenant, even within a statement. Code that takes a
/// resource must therefore remember the share to which it returns it.
struct Tenant {
    const Oid role;
    const Oid database;
    ResourceShare& share;
    TenantUsage usage{};
    TenantMemory memory{};
};

}  // namespace aerolith
