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

/// The enclosing construct that forbids a recursive reference, or kAllowed if there is none.
enum class RecursionContext : std::uint8_t { kAllowed, kSubquery, kOuterJoin, kIntersect, kExcept };

/// The binding state of one WITH query.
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
    std::size_t added_columns = 0;  // number of columns added by SEARCH and CYCLE
    int query_depth = 0;            // nesting depth of its WITH clause
    const ast::CommonTableExpr* syntax = nullptr;
    std::shared_ptr<const QueryRecord> record;
};

/// Binds the WITH queries (CTEs) of a statement, resolves references to them, and validates recursive references.
class CommonTables {
    /// A WITH clause being bound, with its outer scope and the list that receives its plans.
    struct WithFrame {
        const ast::WithClause& syntax;
        const Scope* outer;
        std::size_t hidden;  // number of WITH queries visible before this clause
        std::vector<CteBinding*> bindings;
        std::vector<LogicalPtr>& definitions;
    };

  public:
    explicit CommonTables(BindContext& context) : context_(context) {}

    /// Scope guard for the WITH clause of one query or data-modifying statement. Its names are visible until it is
    /// destroyed.
    class Clause {
      public:
        explicit Clause(CommonTables& ctes) : ctes_(ctes), hidden_(ctes.known_.visible.size()) {}
        Clause(const Clause&) = delete;
        ~Clause() { ctes_.known_.visible.resize(hidden_); }

        /// Binds the queries of `with`. Does nothing if `with` is null.
        Status bind(const ast::WithClause* with, const Scope* outer) {
            return with ? ctes_.bind_with(*with, outer, definitions_) : Status();
        }
        /// Returns `body` wrapped in the definitions of this clause's WITH queries.
        LogicalPtr around(LogicalPtr body);

      private:
        CommonTables& ctes_;
        std::size_t hidden_;
        std::vector<LogicalPtr> definitions_;
    };

    /// Returns the innermost visible WITH query called `name`, or null.
    CteBinding* find(std::string_view name) const;
    /// Returns whether a WITH clause that is being bound has a query called `name`, visible or not.
    bool is_being_defined(std::string_view name) const;
    /// Returns a scan of the WITH query and appends it to `scope.tables`.
    Result<LogicalPtr> scan(CteBinding& binding, const ast::RelationRef& ref, Scope& scope);
    std::uint32_t new_id() { return next_id_++; }
    /// Returns whether the binder is currently inside a WITH query.
    bool is_inside() const { return !known_.frames.empty(); }

    /// Marks `with` as the top-level WITH clause, the only one that may contain data-modifying statements. Does nothing
    /// if one is already set or the binder is inside a WITH query.
    void set_top_level_if_unset(const ast::WithClause* with) {
        if (!top_with_ && !is_inside()) top_with_ = with;
    }
    /// Forgets the top-level WITH clause until the returned guard is destroyed. Used for a rule action, which is a
    /// separate statement.
    [[nodiscard]] ScopedValue<const ast::WithClause*> clear_top_level() {
        return {top_with_, nullptr};
    }
    [[nodiscard]] ScopedValue<int> enter_query() { return {query_depth_, query_depth_ + 1}; }
    /// Forbids recursive references, because of the enclosing construct `place`, until the returned guard is destroyed.
    /// kAllowed keeps any enclosing restriction.
    [[nodiscard]] ScopedValue<RecursionContext> restrict_recursion(RecursionContext place) {
        return {recursion_, place == RecursionContext::kAllowed ? recursion_ : place};
    }
    struct Known {
        std::vector<CteBinding*> visible;  // innermost last
        std::vector<WithFrame*> frames;    // WITH clauses whose queries are being bound
        std::size_t forbidden_count =
            0;  // number of leading `visible` entries that must not be used
    };
    /// Until the returned guard is destroyed, makes references to the currently visible WITH queries fail instead of
    /// resolving. Used inside AS OF SYSTEM TIME.
    [[nodiscard]] ScopedValue<std::size_t> forbid_visible() {
        return {known_.forbidden_count, known_.visible.size()};
    }
    /// Hides all WITH queries until the returned guard is destroyed.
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
