#pragma once

#include <unordered_map>

#include "parser/ast/expressions.h"
#include "planner/logical/operators.h"

namespace aerolith {

struct FormatSettings;

/// Returns the value of a constant as it is written; a string or NULL has type unknown.
Result<Value> constant_value(const ast::Constant& constant, const FormatSettings& format);

/// Makes the binder turn chosen literals of a statement into parameters, and finds out whether the
/// bound statement means the same later and for other values of them. See docs/guides/planner.md.
class LiteralParameters {
  public:
    /// Makes the literal the next parameter. `type` is unknown for a string.
    void add(const ast::Constant& literal, Oid type);
    bool empty() const { return types_.empty(); }
    const std::vector<Oid>& types() const { return types_; }

    /// Returns the parameter that stands for the constant, or null if it stays a constant.
    ExprPtr bind(const ast::Constant& constant);
    /// Notes that the binder took one expression for another because their texts are equal.
    void note_text_match() { is_reusable_ &= empty(); }

    /// Returns whether the plan can be used again. `deduced` are the final types of the parameters.
    bool is_reusable(const LogicalOp& plan, const std::vector<Oid>& deduced) const;

  private:
    struct Parameter {
        std::uint32_t index;
        bool is_bound = false;
    };
    std::unordered_map<const ast::Constant*, Parameter> parameters_;
    std::vector<Oid> types_;
    bool is_reusable_ = true;
};

}  // namespace aerolith
