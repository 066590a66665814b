#pragma once

#include <unordered_map>

#include "parser/ast/expressions.h"
#include "planner/logical/operators.h"

namespace aerolith {

struct FormatSettings;

/// Returns the value of a literal. A string or NULL has type unknown.
Result<Value> constant_value(const ast::Constant& constant, const FormatSettings& format);

/// Makes the binder replace selected literals of a statement with parameters, and determines whether the resulting plan
/// can be cached and reused with other values. See docs/guides/planner.md.
class LiteralParameters {
  public:
    /// Registers `literal` as the next parameter. `type` is unknown for a string.
    void add(const ast::Constant& literal, Oid type);
    bool empty() const { return types_.empty(); }
    const std::vector<Oid>& types() const { return types_; }

    /// Returns the parameter that replaces `constant`, or null if it stays a constant.
    ExprPtr bind(const ast::Constant& constant);
    /// Records that the binder matched two expressions by their source text. The match may not hold for other literal
    /// values, so a plan with parameters is then not reusable.
    void note_text_match() { is_reusable_ &= empty(); }

    /// Returns whether `plan` can be reused with other literal values. `deduced` are the final types of the parameters.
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
