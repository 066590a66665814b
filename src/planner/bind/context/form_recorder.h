#pragma once

#include <memory>
#include <string_view>

#include "common/scoped_value.h"
#include "planner/bind/query/select_output.h"
#include "planner/deparse/query_record.h"

namespace aerolith {

class Scope;
struct SelectLevel;

/// Keeps the form that queries were written in, for printing (deparse/query_record.h). Off, as it
/// is for whatever is to be executed, it keeps nothing.
class FormRecorder {
  public:
    void start() { state_.is_on = true; }
    bool is_on() const { return state_.is_on; }
    struct State {
        bool is_on = false;
        QueryRecord* current = nullptr;
    };
    /// Inside a view, of which only the name is printed.
    [[nodiscard]] ScopedValue<State> pause() { return {state_, {}}; }

    /// What is bound while it lives belongs to this query.
    class Query {
      public:
        Query(FormRecorder& recorder, const ast::SelectStatement& select);
        void close(SelectOutput& output);

      private:
        FormRecorder& recorder_;
        std::shared_ptr<QueryRecord> record_;
        ScopedValue<QueryRecord*> current_;
    };
    /// Of the query that is being bound; null: there is none, or nothing is recorded.
    QueryRecord* current() const { return state_.current; }
    /// The query that was closed last.
    const std::shared_ptr<const QueryRecord>& last() const { return last_; }

    /// The table that was added to the scope last. `query`: of a subquery.
    void record_table(const ast::TableRef& ref, const Scope& scope,
                      std::shared_ptr<const QueryRecord> query = nullptr);
    /// REQUIRES: grouping has not yet replaced aggregates and grouped expressions by columns.
    void record_level(const SelectLevel& level);
    /// An expression that prints as `text`, when it is bound to be printed.
    ExprPtr verbatim(ExprPtr expr, std::string_view text) const;

  private:
    State state_;
    std::shared_ptr<const QueryRecord> last_;
};

/// operand COLLATE collation, to be printed.
ExprPtr record_collation(ExprPtr operand, std::string_view collation);

}  // namespace aerolith
