#pragma once

#include <optional>

#include "planner/logical/expr.h"

namespace aerolith {

/// One access into a jsonb value, or into another large value, by an operator or function.
struct DocumentStep {
    enum class Kind : std::uint8_t {
        kMember,     ///< the operators -> and #>, with a key, an index or an array of them
        kKey,        ///< the key existence operator ?
        kContained,  ///< the containment operator @>
        kJsonPath,
        // Each of the following is a whole path.
        kPresence,  ///< IS NULL
        /// The JSON type and array length, the dimensions of an array, or the length of a tsvector. With a string as the
        /// operand, the leading bytes that decide whether the value equals it.
        kOutline,
        kElements,  ///< two steps, with the first and the last subscript of an array; NULL means no bound
        // For these two, the scan does not return a value of the column's type, and the plan depends on that.
        kReference,  ///< a value that is stored out of line is replaced by its ValueReference
        kSubstring,  ///< two steps, with a start and a length; such a value is replaced by that substring
    };
    Kind kind = Kind::kMember;
    /// The key, index or path. It calls only immutable built-in functions. In a scan, it reads only the same row.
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
/// Like document_use(), for kPresence, kOutline and kElements.
std::optional<DocumentUse> large_value_use(const Expr& expr);

/// Returns whether `expr` can be the operand of a DocumentStep.
bool is_plain_operand(const Expr& expr);
std::set<ColumnId> operand_columns(const std::vector<DocumentPath>& paths);
/// Returns a path of one step that needs no operand.
DocumentPath step_without_operand(DocumentStep::Kind kind);

}  // namespace aerolith
