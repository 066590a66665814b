#pragma once

#include <memory>
#include <string_view>

#include "common/scoped_value.h"
#include "planner/bind/query/select_output.h"
#include "planner/deparse/query_record.h"

namespace aerolith {

class Scope;
struct SelectLevel;

/// Records the written form of queries for deparsing (deparse/query_record.h). The recorder is off, and records
/// nothing, when binding for execution.
class FormRecorder {
  public:
    void start() { state_.is_on = true; }
    bool is_on() const { return state_.is_on; }
    struct State {
        bool is_on = false;
        QueryRecord* current = nullptr;
    };
    /// Suspends recording until the returned guard is destroyed. Used inside a view, since only its name is printed.
    [[nodiscard]] ScopedValue<State> pause() { return {state_, {}}; }

    /// Scope guard that attributes everything bound during its lifetime to one query.
    class Query {
      public:
        Query(FormRecorder& recorder, const ast::SelectStatement& select);
        /// Completes the QueryRecord of this query and attaches it to `output`.
        void close(SelectOutput& output);

      private:
        FormRecorder& recorder_;
        std::shared_ptr<QueryRecord> record_;
        ScopedValue<QueryRecord*> current_;
    };
    /// Returns the QueryRecord of the query being bound, or null if there is none or recording is off.
    QueryRecord* current() const { return state_.current; }
    /// Returns the QueryRecord of the query whose binding finished last.
    const std::shared_ptr<const QueryRecord>& last() const { return last_; }

    /// Records the table most recently added to `scope`. `query` is the record of the subquery, if `ref` is one.
    void record_table(const ast::TableRef& ref, const Scope& scope,
                      std::shared_ptr<const QueryRecord> query = nullptr);
    /// Records the targets, grouping and ordering of `level`.
    /// REQUIRES: grouping has not yet replaced aggregates and grouped expressions by columns.
    void record_level(const SelectLevel& level);
    /// Wraps `expr` so that it is deparsed as `text`. Returns `expr` unchanged if recording is off.
    ExprPtr verbatim(ExprPtr expr, std::string_view text) const;

  private:
    State state_;
    std::shared_ptr<const QueryRecord> last_;
};

/// Returns a node that is deparsed as `operand COLLATE collation`.
ExprPtr record_collation(ExprPtr operand, std::string_view collation);

}  // namespace aerolith
