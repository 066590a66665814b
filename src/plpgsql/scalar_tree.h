#pragma once

#include <memory>
#include <vector>

#include "planner/logical/expr.h"

namespace aerolith {

/// Evaluates an expression over variables and built-in functions for one row. Unlike an Evaluator,
/// it passes bare values between its nodes and reuses their buffers, so it allocates nothing.
/// Not thread-safe, and not reentrant.
class ScalarTree {
  public:
    /// Returns nullptr if the expression has an unsupported node. `expr` must outlive the tree.
    static std::unique_ptr<ScalarTree> compile(const Expr& expr);

    /// Computes the value into `into`, which may be one of the variables. Raises the errors of the
    /// functions, and then leaves `into` unchanged.
    Status evaluate(const std::vector<Value>& variables, EvalContext& eval, Value& into);

  private:
    /// A value whose bytes stay valid until its node is evaluated again.
    struct Cell {
        Datum datum;
        bool is_null = true;
    };
    struct Node {
        const Expr* expr;
        Physical physical;
        std::vector<Node> children = {};
        std::vector<Vector> arguments = {};  // for a call: a one-row vector per child
        Vector result = {};
        std::string bytes = {};
        Value element = {};
    };

    explicit ScalarTree(const Expr& expr) : root_(node_of(expr)) {}
    static Node node_of(const Expr& expr);
    Status compute(Node& node, Cell& out);
    Status compute_call(Node& node, Cell& out);
    Status compute_logic(Node& node, Cell& out);
    Status compute_case(Node& node, Cell& out);
    Status compute_element(Node& node, Cell& out);
    /// Handles the node kinds that have one operand.
    Status compute_unary(Node& node, Cell& out);

    Node root_;
    const std::vector<Value>* variables_ = nullptr;
    EvalContext* eval_ = nullptr;
};

}  // namespace aerolith
