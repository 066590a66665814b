#pragma once

#include <optional>

#include "planner/logical/expr.h"

namespace aerolith {

/// What an operator or function looks at within a jsonb value.
struct DocumentStep {
    enum class Kind : std::uint8_t {
        kMember,     ///< -> and #>: a key, an index, or an array of them
        kKey,        ///< ?
        kContained,  ///< @>
        kJsonPath,
    };
    Kind kind = Kind::kMember;
    /// The same for all rows, and computed without any function.
    std::shared_ptr<const Expr> operand;
};
/// From a document to a part that is needed whole. Only the last step may be another than kMember.
using DocumentPath = std::vector<DocumentStep>;

struct DocumentUse {
    ColumnId column;
    DocumentPath path;
    /// Arguments on the way that are not in the path.
    std::vector<const Expr*> others = {};
};

/// Of an expression that reads a part of a column of jsonb, as `doc -> 'a' ->> $1` does.
std::optional<DocumentUse> document_use(const Expr& expr);

}  // namespace aerolith
