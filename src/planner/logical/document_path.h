#pragma once

#include <optional>

#include "planner/logical/expr.h"

namespace aerolith {

/// One access into a jsonb value by an operator or function.
struct DocumentStep {
    enum class Kind : std::uint8_t {
        kMember,  ///< the operators -> and #>, with a key, an index or an array of them
        kKey,  ///< the key existence operator ?
        kContained,  ///< the containment operator @>
        kJsonPath,
    };
    Kind kind = Kind::kMember;
    /// The key, index or path. It is the same for all rows and contains no function calls.
    std::shared_ptr<const Expr> operand;
};
/// The steps from a jsonb document to a nested value that must be read in full. All steps but the last are kMember.
using DocumentPath = std::vector<DocumentStep>;

/// An access to part of a jsonb column.
struct DocumentUse {
    ColumnId column;
    DocumentPath path;
    /// Other arguments of the calls, which are not part of the path.
    std::vector<const Expr*> others = {};
};

/// Returns the column and path of an expression that reads part of a jsonb column, such as `doc -> 'a' ->> $1`. Returns
/// nullopt for other expressions.
std::optional<DocumentUse> document_use(const Expr& expr);

}  // namespace aerolith
