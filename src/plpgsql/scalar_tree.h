#pragma once

#include <memory>
#include <vector>

#include "planner/logical/expr.h"
#include "plpgsql/integer_ops.h"

namespace aerolith {

class FunctionSql;

/// Evaluates an expression over variables and functions for one row. Unlike an Evaluator, it passes bare values between
/// its nodes and reuses their buffers, so it allocates nothing. Not thread-safe. It calls routines only if it needs no
/// buffers, which makes it reentrant.
class ScalarTree {
  public:
    /// Returns nullptr if the expression has an unsupported node, or needs buffers although `may_buffer` is false.
    static std::shared_ptr<ScalarTree> compile(std::shared_ptr<const Expr> expr, bool may_buffer);

    /// Computes the value into `into`, which may be one of the variables. Raises the errors of the functions, and then
    /// leaves `into` unchanged.
    Status evaluate(const std::vector<Value>& variables, FunctionSql& sql, Value& into);
    Type type() const { return expr_->type; }
    bool calls_routines() const { return calls_routines_; }

  private:
    /// A value whose bytes stay valid until its node is evaluated again.
    struct Cell {
        Datum datum;
        bool is_null = true;
    };
    struct Node {
        const Expr* expr;
        Physical physical;
        IntegerOp op = IntegerOp::kNone;
        std::uint32_t variable = 0;  // for a parameter
        const Value* constant = nullptr;
        std::vector<Node> children = {};
        std::vector<Vector> arguments = {};  // for a call: a one-row vector per child
        Vector result = {};
        std::string bytes = {};
        Value element = {};
    };
    /// The inputs of one evaluation.
    struct Frame {
        const std::vector<Value>& variables;
        FunctionSql& sql;
    };

    explicit ScalarTree(std::shared_ptr<const Expr> expr)
        : expr_(std::move(expr)), root_(node_of(*expr_)) {}
    Node node_of(const Expr& expr);
    static Status compute(Node& node, const Frame& frame, Cell& out);
    static Status compute_inner(Node& node, const Frame& frame, Cell& out);
    static Status compute_integer(Node& node, const Frame& frame, Cell& out);
    static Status compute_call(Node& node, const Frame& frame, Cell& out);
    /// Calls a routine, or a function that has no buffers. `cells` has its arguments, unless it is empty.
    static Status call_unbuffered(Node& node, std::span<const Cell> cells, const Frame& frame,
                                  Cell& out);
    static Status compute_logic(Node& node, const Frame& frame, Cell& out);
    static Status compute_case(Node& node, const Frame& frame, Cell& out);
    static Status compute_element(Node& node, const Frame& frame, Cell& out);
    /// Handles the node kinds that have one operand.
    static Status compute_unary(Node& node, const Frame& frame, Cell& out);

    const std::shared_ptr<const Expr> expr_;
    bool calls_routines_ = false;
    Node root_;
};

}  // namespace aerolith
