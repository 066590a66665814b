#pragma once

#include <array>
#include <atomic>
#include <boost/unordered/unordered_flat_map.hpp>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "common/oid.h"

namespace aerolith {

/// One plan of one statement of a role.
struct PlanKey {
    Oid database = kInvalidOid, role = kInvalidOid;
    std::uint64_t fingerprint = 0, plan = 0;  ///< `plan` is PhysicalPlan::id

    auto operator<=>(const PlanKey&) const = default;
    void fields(auto& archive) { archive(database, role, fingerprint, plan); }
};

/// The successful executions of a plan within some period.
struct PlanPeriod {
    double calls = 0, rows = 0, nanos = 0, squared_nanos = 0;
    std::int64_t first_at = 0, last_at = 0;  ///< in microseconds since 1970

    void add(const PlanPeriod& other);
    void fields(auto& archive) { archive(calls, rows, nanos, squared_nanos, first_at, last_at); }
};

struct PlanDescription {
    std::string query;     ///< see StatementShape::normalize()
    std::string hints;     ///< see plan_outline()
    std::string plan;      ///< see summarize_plan()
    std::string requests;  ///< the fields of the result of index_requests()

    std::size_t bytes() const {
        return query.size() + hints.size() + plan.size() + requests.size();
    }
    void fields(auto& archive) { archive(query, hints, plan, requests); }
};

/// Collects the executions of each plan on one node, until the history takes them. Thread-safe.
class PlanTable {
  public:
    struct Recent {
        PlanKey key;
        PlanPeriod period;
        std::optional<PlanDescription> description;  ///< set for a new plan, and then once a day
    };

    bool is_enabled() const { return is_enabled_.load(std::memory_order_relaxed); }
    /// Returns whether the caller should call describe(). Ignores a new plan while the table is full.
    bool add(const PlanKey& key, const PlanPeriod& run);
    void describe(const PlanKey& key, const PlanDescription& description);
    /// Returns the described plans that have run since the last call. `enables` applies until the next call.
    std::vector<Recent> take_recent(bool enables);

  private:
    static constexpr std::size_t kStripes = 8, kMaxPlans = 8000;
    /// Descriptions are large, so a token bucket limits their bytes. Statements that take little time get only half of it.
    static constexpr std::int64_t kBurstBytes = 4 << 20, kBytesPerSecond = 2500;

    struct Entry {
        PlanPeriod period = {};
        std::optional<PlanDescription> description = {};
        std::int64_t described_at = 0, last_at = 0;
    };
    struct KeyHash {
        std::size_t operator()(const PlanKey& key) const {
            return key.fingerprint ^ key.plan ^ key.role;
        }
    };
    struct alignas(64) Stripe {
        std::mutex mutex;
        boost::unordered_flat_map<PlanKey, Entry, KeyHash> entries;
    };

    Stripe& stripe_of(const PlanKey& key) { return stripes_[(KeyHash()(key) >> 32) % kStripes]; }

    std::atomic<bool> is_enabled_{false};
    std::atomic<std::int64_t> bytes_left_{kBurstBytes}, refilled_at_{0};
    std::array<Stripe, kStripes> stripes_;
};

}  // namespace aerolith
