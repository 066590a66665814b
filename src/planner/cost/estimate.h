#pragma once

#include <map>
#include <optional>
#include <span>

#include "planner/logical/operators.h"

namespace aerolith {

class EvalContext;
struct PlanHints;
class TermSelectivity;

/// Estimates row counts and selectivities from ANALYZE statistics, using PostgreSQL's defaults where there are none
/// (PostgreSQL manual, "Row Estimation Examples"). Not thread-safe.
class Estimator {
  public:
    /// `eval` evaluates stable expressions such as now() - interval '1 day' for estimates. `hints` may be null.
    explicit Estimator(EvalContext& eval, const PlanHints* hints = nullptr)
        : eval_(&eval), hints_(hints) {}

    const PlanHints* hints() const { return hints_; }
    /// Applies a Rows hint for the relations below `op` to an estimate.
    double corrected_rows(const LogicalOp& op, double rows) const;

    /// Collects the statistics of all columns in the tree under `op`. Call it once with the root of a statement;
    /// subqueries are registered when they are planned.
    void learn(const LogicalOp& op) { learn(op, false); }
    /// Collects the statistics of a WITH query, which plans registered later may scan.
    void register_cte(const LogicalCte& cte);

    /// Returns the estimated number of output rows of `op`.
    double rows(const LogicalOp& op) const;
    /// Returns the estimated fraction of rows that satisfy the condition or conditions.
    double selectivity(const Expr& condition) const;
    double selectivity(const std::vector<ExprPtr>& conditions) const;
    double selectivity(const std::vector<const Expr*>& conditions) const;
    double selectivity(const LogicalFilter& filter) const;
    /// Returns one selectivity per condition, whose product is the combined selectivity. For dependent conditions, such
    /// as the two ends of a range or the columns of one key, the first carries the selectivity of the whole group.
    std::vector<double> selectivities(std::span<const Expr* const> conditions) const;
    /// Returns the selectivity of an operator between a constant and a column with an inverted index. Returns nullopt
    /// for any other condition, or if there are no statistics.
    std::optional<double> term_selectivity(const Expr& condition) const;
    /// Returns the estimated number of distinct values of `expr` among `rows` rows.
    double distinct(const Expr& expr, double rows) const;
    /// Returns the estimated number of distinct key combinations among `input_rows` rows.
    double groups(const std::vector<const Expr*>& keys, double input_rows) const;
    /// Returns whether the expression has statistics or is a unique key, so that distinct() is more than a guess.
    bool has_statistics(const Expr& expr) const { return facts(expr) && facts(expr)->is_known(); }
    double table_rows(const LogicalScan& scan) const;
    /// Returns whether any estimate so far used the average selectivity for a parameter, although some values of it
    /// would select far more rows.
    bool has_ignored_skew() const { return has_ignored_skew_; }
    /// Returns whether any estimate so far is valid only for the current result of current_setting().
    bool has_read_setting() const { return has_read_setting_; }

  private:
    struct ColumnEstimates {
        const ColumnStatistics* statistics = nullptr;
        double table_rows = 0;
        bool unique = false;
        TableStatisticsPtr keep;
        std::shared_ptr<TermSelectivity> terms;
        RelationPtr table;  // null if the column comes from a WITH query
        std::int16_t number = 0;
        // Identifies the column's table or CTE scan by that scan's first column id
        ColumnId scan = 0;
        double scan_rows = 0;  // rows produced by the scan
        double kept_rows = 0;  // rows left after the scan's filter; computed only below a grouping

        bool is_known() const { return statistics || unique; }
    };
    /// A binary operator, normalized so that a column operand, if any, is on the left.
    struct Comparison {
        const Expr* left;
        OperatorSpec::Kind kind;
        const Expr* right;
        // Statistics for `left` and for `right`; either may be null
        const ColumnEstimates *column, *other;

        bool is_below() const;
        bool is_above() const;
    };
    /// A comparison of a column with any one of a list of constants.
    struct Restriction {
        const ColumnEstimates* column;
        OperatorSpec::Kind kind;
        std::vector<Value> values;
    };
    struct ExpressionEstimates {
        std::shared_ptr<const Expr> expr;
        ColumnEstimates estimates;
    };
    struct CteEstimates {
        double rows = 0;
        std::vector<std::optional<ColumnEstimates>> columns;
    };

    void learn(const LogicalOp& op, bool is_grouped);
    void register_scan(const LogicalScan& scan);
    void register_index_expressions(const LogicalScan& scan);
    void register_cte_scan(const LogicalCteScan& scan);
    void register_window_numbers(const LogicalWindow& window);
    void register_filtered_rows(const LogicalFilter& filter);
    const ColumnEstimates* facts(const Expr& expr) const;
    std::optional<Comparison> comparison_of(const Expr& condition) const;
    std::optional<Restriction> restriction_of(const Expr& condition) const;
    /// Returns the statistics of the only column that the expression reads, if it is a jsonb column with paths.
    const ColumnStatistics* document_statistics(const Expr& expr) const;
    /// Like add_dependence(), for conditions on the same path of a document.
    void add_path_dependence(std::span<const Expr* const> conditions,
                             std::vector<double>& shares) const;
    double call_selectivity(const Expr& call) const;
    /// Returns nullopt if the call is not a SpatialCall.
    std::optional<double> spatial_call_selectivity(const Expr& call) const;
    double equal_selectivity(const ColumnEstimates* column, const Expr& other) const;
    double truth_selectivity(const Expr& tested, bool truth) const;
    double any_selectivity(const Expr& condition) const;
    double or_selectivity(const Expr& condition) const;
    /// Adjusts `shares`, the selectivities of `conditions`, for correlation between several columns of one table.
    void add_dependence(std::span<const Expr* const> conditions, std::vector<double>& shares) const;
    std::optional<double> bound_selectivity(const Comparison& bound) const;
    double range_selectivity(const Comparison& one, const Comparison& other) const;
    double key_selectivity(std::span<const Comparison> equalities) const;
    std::optional<double> matched_fraction(const LogicalJoin& join, double right_rows) const;
    double join_rows(const LogicalJoin& join) const;

    EvalContext* eval_;
    const PlanHints* hints_;
    std::map<ColumnId, ColumnEstimates> columns_;
    std::multimap<ColumnId, ExpressionEstimates>
        expressions_;  // by the first column that they read
    std::map<std::uint32_t, CteEstimates> ctes_;
    bool has_paths_ = false;  // of any column
    mutable bool has_ignored_skew_ = false, has_read_setting_ = false;
};

inline constexpr double kDefaultTableRows = 1000;
/// The selectivity of a range whose two bounds are unknown.
inline constexpr double kDefaultRangeSelectivity = 0.005;

/// Returns the approximate stored size of a row in bytes, including its key and version. Like PostgreSQL, assumes 32
/// bytes for a variable-length value.
double default_row_bytes(const RelationDescriptor& table);

}  // namespace aerolith
