#pragma once

#include <string>
#include <vector>

#include "common/oid.h"
#include "planner/physical/plan_fwd.h"

namespace aerolith {

/// A column, or an expression of one column.
struct RequestedKey {
    /// An operator with a text operand, a function, or a cast. The operand of to_tsvector is its configuration.
    struct Step {
        std::string name, operand;
        Oid type = kInvalidOid;  ///< of a cast, which has no name

        bool operator==(const Step&) const = default;
        void fields(auto& archive) { archive(name, operand, type); }
    };
    std::int16_t column = 0;
    std::vector<Step> steps = {};
    bool descending = false;
    bool reverses_nulls = false;  ///< NULLS FIRST if ascending, and NULLS LAST if descending
    /// The order of strings that the plan needs: that of the column's collation, or of their bytes for a pattern.
    enum class Order : std::uint8_t { kAny, kCollated, kBytes } order = Order::kAny;

    bool operator==(const RequestedKey&) const = default;
    void fields(auto& archive) { archive(column, steps, descending, reverses_nulls, order); }
    /// Returns the key in the syntax of CREATE INDEX, without its direction. Returns an empty string if it has a step that
    /// index_requests() never makes, because the key may come from a faulty node.
    std::string sql(std::string_view column_name) const;
};

/// An index that would make a plan cheaper (Chaudhuri and Narasayya, "Self-tuning database systems", 2007, section 3).
struct IndexRequest {
    enum class Method : std::uint8_t { kBtree, kGin, kGist };

    Oid table = kInvalidOid;
    Method method = Method::kBtree;
    std::vector<RequestedKey> equal = {};    ///< the first columns, in any order
    std::vector<RequestedKey> ordered = {};  ///< the columns after those
    double saved_share = 0;                  ///< of the plan's estimated cost

    void fields(auto& archive) { archive(table, method, equal, ordered, saved_share); }
};

/// Derives the requests from the scans, joins, sorts and foreign keys of a plan, without planning again. Their shares add up to less
/// than 1.
std::vector<IndexRequest> index_requests(const PhysicalPlan& plan);

}  // namespace aerolith
