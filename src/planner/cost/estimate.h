#pragma once

#include <map>
#include <optional>
#include <span>

#include "planner/logical/operators.h"

namespace aerolith {

class EvalContext;
class TermShares;

/// Row counts and selectivities from ANALYZE's statistics, PostgreSQL's defaults where there are
/// none (manual, "Row Estimation Examples").
class Estimator {
  public:
    /// `eval` evaluates stable expressions such as now() - interval '1 day' for estimates.
    explicit Estimator(EvalContext& eval) : eval_(&eval) {}

    /// Learns the columns below an operator; call once with the root of a statement (subqueries are
    /// learnt when met).
    void learn(const LogicalOp& op) { learn(op, false); }
    /// Of a WITH query that plans to come may read.
    void learn_definition(const LogicalCte& cte);

    double rows(const LogicalOp& op) const;
    /// Fraction of rows that pass.
    double selectivity(const Expr& condition) const;
    double selectivity(const std::vector<ExprPtr>& conditions) const;
    double selectivity(const std::vector<const Expr*>& conditions) const;
    double selectivity(const LogicalFilter& filter) const;
    /// One for each condition, whose product is that of all. Of those that are not independent, as
    /// the two ends of a range and the columns of one key are, the first has it for all.
    std::vector<double> selectivities(std::span<const Expr* const> conditions) const;
    /// Of an operator between a constant and a column with an inverted index; nothing: it is none,
    /// or there are no statistics.
    std::optional<double> term_selectivity(const Expr& condition) const;
    /// Distinct values of an expression among `rows` rows.
    double distinct(const Expr& expr, double rows) const;
    /// Distinct combinations of the keys among `input_rows` rows.
    double groups(const std::vector<const Expr*>& keys, double input_rows) const;
    /// Returns whether distinct() of the expression is more than a guess.
    bool has_statistics(const Expr& expr) const { return facts(expr) && facts(expr)->is_known(); }
    double table_rows(const LogicalScan& scan) const;
    /// Returns whether an estimate so far has taken the average for a parameter, although some value
    /// of it would select far more rows.
    bool has_ignored_skew() const { return has_ignored_skew_; }
    /// Returns whether an estimate so far holds only for the present value of current_setting().
    bool has_read_setting() const { return has_read_setting_; }

  private:
    struct ColumnFacts {
        const ColumnStatistics* statistics = nullptr;
        double table_rows = 0;
        bool unique = false;
        TableStatisticsPtr keep;
        std::shared_ptr<TermShares> terms;
        RelationPtr table;  // null: the scan is of a WITH query
        std::int16_t number = 0;
        ColumnId scan = 0;     // the first column of its scan, of a table or a WITH query
        double scan_rows = 0;  // that it has
        double kept_rows = 0;  // that its conditions leave; known where rows are grouped

        bool is_known() const { return statistics || unique; }
    };
    /// A column, an operator that orders, and something that is no column; in this order.
    struct Comparison {
        const Expr* left;
        OperatorSpec::Kind kind;
        const Expr* right;
        const ColumnFacts *column, *other;  // of the two sides, or null

        bool is_below() const;
        bool is_above() const;
    };
    /// A column is so to one of some constants.
    struct Restriction {
        const ColumnFacts* column;
        OperatorSpec::Kind kind;
        std::vector<Value> values;
    };
    struct CteFacts {
        double rows = 0;
        std::vector<std::optional<ColumnFacts>> columns;
    };

    void learn(const LogicalOp& op, bool is_grouped);
    void learn_scan(const LogicalScan& scan);
    void learn_cte_scan(const LogicalCteScan& scan);
    void learn_numbers(const LogicalWindow& window);
    void learn_kept_rows(const LogicalFilter& filter);
    const ColumnFacts* facts(const Expr& expr) const;
    std::optional<Comparison> comparison_of(const Expr& condition) const;
    std::optional<Restriction> restriction_of(const Expr& condition) const;
    double call_selectivity(const Expr& call) const;
    double equal_selectivity(const ColumnFacts* column, const Expr& other) const;
    double truth_selectivity(const Expr& tested, bool truth) const;
    double any_selectivity(const Expr& condition) const;
    double or_selectivity(const Expr& condition) const;
    /// Corrects `shares` of conditions on several columns of one table.
    void add_dependence(std::span<const Expr* const> conditions, std::vector<double>& shares) const;
    std::optional<double> bound_selectivity(const Comparison& bound) const;
    double range_selectivity(const Comparison& one, const Comparison& other) const;
    double key_selectivity(std::span<const Comparison> equalities) const;
    std::optional<double> matched_share(const LogicalJoin& join, double right_rows) const;
    double join_rows(const LogicalJoin& join) const;

    EvalContext* eval_;
    std::map<ColumnId, ColumnFacts> columns_;
    std::map<std::uint32_t, CteFacts> ctes_;
    mutable bool has_ignored_skew_ = false, has_read_setting_ = false;
};

inline constexpr double kDefaultTableRows = 1000;
/// Of a range whose two bounds are not known.
inline constexpr double kDefaultRangeSelectivity = 0.005;

/// What a row takes in the store, roughly: 32 bytes for a value of no fixed size, as PostgreSQL
/// assumes, and the key and version beside the values.
double default_row_bytes(const RelationDescriptor& table);

}  // namespace aerolith
