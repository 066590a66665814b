#pragma once

#include <cstdint>
#include <string_view>

namespace aerolith {

/// Bounds and default of one storage parameter; PostgreSQL 15 manual, CREATE TABLE and CREATE
/// INDEX, "Storage Parameters".
struct StorageParameter {
    enum class Kind : std::uint8_t {
        kInteger,
        kReal,
        kBoolean,
        kSharding,
        kSegments,
        kConflictResolution,
        kName,
        kRetention,
        kLedger,
        kAssigned,    // appears in dumps, but the server chooses a new value
        kExpiry,      // validated by change_expiry()
        kTimeZone,    // validated by change_incremental_options()
        kTimePolicy,  // validated by check_time_options()
        kDate,        // validated by save_ledger_retention()
        kOther
    };
    std::string_view name;
    Kind kind;
    std::int64_t lowest = 0, highest = 0;
    std::int64_t standard = 0;
    bool never_warns = false;  // set for every parameter that has an effect
};

}  // namespace aerolith
