#pragma once

#include <memory>
#include <string>
#include <vector>

#include "common/scoped_value.h"
#include "parser/ast/select.h"
#include "planner/bind/query/select_output.h"

namespace aerolith {

class BindContext;
class Scope;

/// What a recursive reference must not stand in.
enum class RecursionContext : std::uint8_t { kAllowed, kSubquery, kOuterJoin, kIntersect, kExcept };

/// One query of WITH.
struct CteBinding {
    std::string name;
    std::uint32_t id = 0;
    std::vector<OutputColumn> columns;
    bool returns_rows = true;
    enum class State : std::uint8_t {
        kPending,
        kInnerWith,
        kInitialTerm,
        kRecursiveTerm,
        kDone
    } state = State::kPending;
    std::size_t self_references = 0;
    std::size_t added_columns = 0;  // by SEARCH and CYCLE
    int query_depth = 0;            // of its WITH
    const ast::CommonTableExpr* syntax = nullptr;
    std::shared_ptr<const QueryRecord> record;
};

/// The WITH queries of a statement: binds them, knows which of them a name may stand for, and where
/// a recursive one may name itself.
class CommonTables {
    /// The WITH clause being bound: where its queries stand and where their plans go.
    struct WithFrame {
        const ast::WithClause& syntax;
        const Scope* outer;
        std::size_t hidden;  // WITH queries known before this clause
        std::vector<CteBinding*> bindings;
        std::vector<LogicalPtr>& definitions;
    };

  public:
    explicit CommonTables(BindContext& context) : context_(context) {}

    /// The WITH of one query or change, whose names are known as long as this lives.
    class Clause {
      public:
        explicit Clause(CommonTables& ctes) : ctes_(ctes), hidden_(ctes.known_.visible.size()) {}
        Clause(const Clause&) = delete;
        ~Clause() { ctes_.known_.visible.resize(hidden_); }

        /// `with` may be null.
        Status bind(const ast::WithClause* with, const Scope* outer) {
            return with ? ctes_.bind_with(*with, outer, definitions_) : Status();
        }
        LogicalPtr around(LogicalPtr body);

      private:
        CommonTables& ctes_;
        std::size_t hidden_;
        std::vector<LogicalPtr> definitions_;
    };

    /// Null: no WITH query is called so here.
    CteBinding* find(std::string_view name) const;
    /// Adds it to the scope.
    Result<LogicalPtr> scan(CteBinding& binding, const ast::RelationRef& ref, Scope& scope);
    std::uint32_t new_id() { return next_id_++; }
    /// Whether what is being bound is in a WITH query.
    bool is_inside() const { return !known_.frames.empty(); }

    /// `with` may change data, unless it stands inside another.
    void offer_top(const ast::WithClause* with) {
        if (!top_with_ && !is_inside()) top_with_ = with;
    }
    /// For the action of a rule, which is a statement of its own.
    [[nodiscard]] ScopedValue<const ast::WithClause*> forget_top() { return {top_with_, nullptr}; }
    [[nodiscard]] ScopedValue<int> enter_query() { return {query_depth_, query_depth_ + 1}; }
    /// kAllowed leaves in force what is around.
    [[nodiscard]] ScopedValue<RecursionContext> restrict_recursion(RecursionContext place) {
        return {recursion_, place == RecursionContext::kAllowed ? recursion_ : place};
    }
    struct Known {
        std::vector<CteBinding*> visible;  // innermost last
        std::vector<WithFrame*> frames;    // WITH clauses whose queries are being bound
        std::size_t out_of_reach = 0;      // the first so many of `visible`
    };
    /// Those that are known now keep their names, and who uses one is refused.
    [[nodiscard]] ScopedValue<std::size_t> put_out_of_reach() {
        return {known_.out_of_reach, known_.visible.size()};
    }
    [[nodiscard]] ScopedValue<Known> hide() { return {known_, {}}; }

  private:
    Status bind_with(const ast::WithClause& with, const Scope* outer,
                     std::vector<LogicalPtr>& definitions);
    Status bind_common_table(WithFrame& frame, CteBinding& binding);
    Status bind_pending_cte(CteBinding& binding, int location);
    Result<SelectOutput> bind_cte_query(const WithFrame& frame, CteBinding& binding);
    Status check_recursive_reference(CteBinding& binding, int location) const;

    BindContext& context_;
    std::vector<std::unique_ptr<CteBinding>> storage_;
    Known known_;
    const ast::WithClause* top_with_ = nullptr;
    RecursionContext recursion_ = RecursionContext::kAllowed;
    std::uint32_t next_id_ = 0;
    int query_depth_ = 0;
};

}  // namespace aerolith
