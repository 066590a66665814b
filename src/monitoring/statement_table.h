#pragma once

#include <array>
#include <atomic>
#include <bit>
#include <boost/unordered/unordered_flat_map.hpp>
#include <mutex>
#include <string>
#include <vector>

#include "common/oid.h"
#include "parser/statement_shape.h"

namespace aerolith {

struct PhysicalPlan;

/// The pg_stat_statements totals of one statement's successful executions on one node, in the form that nodes exchange.
struct StatementRecord {
    struct Key {
        Oid role = kInvalidOid, database = kInvalidOid;
        std::uint64_t fingerprint = 0;
        bool is_nested = false;  ///< the statement ran inside a function; ignored by matches()

        bool operator==(const Key&) const = default;
        /// Returns whether this key matches `pattern`, in which a field of 0 is a wildcard.
        bool matches(const Key& pattern) const;
        template <class Archive>
        void fields(Archive& archive) {
            archive(role, database, fingerprint, is_nested);
        }
    };

    /// A summary of the durations of one phase of the statement.
    struct Durations {
        std::int64_t count = 0, total_nanos = 0;
        std::int64_t min_nanos = 0, max_nanos = 0;  ///< 0 if there was no run since their reset
        double squared_nanos = 0;                   ///< sum of the squared durations

        void add(std::int64_t nanos);
        template <class Archive>
        void fields(Archive& archive) {
            auto squared = std::bit_cast<std::uint64_t>(squared_nanos);
            archive(count, total_nanos, min_nanos, max_nanos, squared);
            squared_nanos = std::bit_cast<double>(squared);
        }
    };

    Key key;
    /// The statement with its constants replaced by $n; see StatementShape::normalize().
    std::string text;
    std::int64_t rows = 0;
    Durations executions, plans;
    /// When the counting began, and when the extremes were last reset, in microseconds since 1970.
    std::int64_t since = 0, extremes_since = 0;

    template <class Archive>
    void fields(Archive& archive) {
        archive(key, text, rows, executions, plans, since, extremes_since);
    }
};

/// The arguments of pg_stat_statements_reset().
struct StatementReset {
    StatementRecord::Key pattern;
    bool only_extremes = false;  ///< keeps the entries, apart from their minimum and maximum times

    void fields(auto& archive) { archive(pattern, only_extremes); }
};

/// The successful executions of one statement within some period.
struct StatementPeriod {
    std::int64_t calls = 0, rows = 0, total_nanos = 0, max_nanos = 0;
    std::int64_t slowest_at = 0;  ///< the end of the slowest execution, in microseconds since 1970
    std::string plan;             ///< of the slowest execution whose plan is known; may be empty

    void fields(auto& archive) { archive(calls, rows, total_nanos, max_nanos, slowest_at, plan); }
};

/// The pg_stat_statements entries of one node. When the table is full, it evicts the entries with the lowest recent
/// usage. Thread-safe.
class StatementTable {
  public:
    struct Run {
        std::int64_t nanos = 0, rows = 0;
        bool is_nested = false;
        bool is_planning = false;  ///< the statement was planned, not executed
        std::string_view prefix =
            {};  ///< shown before the statement's text, such as "PREPARE name AS "
        const PhysicalPlan* plan = nullptr;  ///< the plan that ran, if there was one
    };
    struct Recent {
        StatementRecord::Key key;
        std::string text;
        StatementPeriod period;
    };

    void set_capacity(std::size_t statements) { stripe_capacity_ = statements / kStripes; }
    /// Returns whether the caller should pass the plan of this execution to set_plan().
    bool add(Oid role, Oid database, const StatementShape& shape, std::string_view text, Run run);
    /// Records the plan of an execution that took `nanos`, unless a slower one has ended meanwhile.
    void set_plan(const StatementRecord::Key& key, std::int64_t nanos, std::string_view plan);
    /// Returns the top-level statements that have run since the last call. `wants_plans` applies until the next call.
    std::vector<Recent> take_recent(bool wants_plans);
    void reset(const StatementReset& reset);
    std::vector<StatementRecord> read() const;
    /// Returns how often entries were evicted since all were last reset.
    std::int64_t evictions() const { return evictions_; }
    /// Returns when all entries were last reset, in microseconds since 1970, or 0 if never.
    std::int64_t reset_time() const { return reset_time_; }

  private:
    static constexpr std::size_t kStripes = 8;

    struct Entry {
        StatementRecord record;
        double usage = 0;             // number of calls, decayed at each eviction
        StatementPeriod recent = {};  // since take_recent()
    };
    struct KeyHash {
        std::size_t operator()(const StatementRecord::Key& key) const {
            return key.fingerprint ^ (std::uint64_t{key.role} << 32 | key.database);
        }
    };
    using Entries = boost::unordered_flat_map<StatementRecord::Key, Entry, KeyHash>;
    struct alignas(64) Stripe {
        mutable std::mutex mutex;
        Entries entries;
    };

    static void make_room(Entries& entries, std::size_t capacity);
    Stripe& stripe_of(const StatementRecord::Key& key);

    std::atomic<std::size_t> stripe_capacity_{5000 / kStripes};
    std::atomic<std::int64_t> evictions_{0}, reset_time_{0};
    std::atomic<bool> wants_plans_{false};
    std::atomic<int> fast_plans_{0};  // requested since take_recent()
    std::array<Stripe, kStripes> stripes_;
};

}  // namespace aerolith
