#pragma once

#include <map>

#include "functions/json/pipelines/expression.h"

namespace aerolith::pipelines {

/// A MongoDB-style projection: fields to keep or to remove, and fields to compute. It points into the jsonb that it was
/// parsed from. The member "_id" is kept unless the projection excludes or computes it.
class Projection {
  public:
    enum class Syntax : std::uint8_t {
        kQuery,      ///< only paths with 1, 0, true or false
        kProject,    ///< that of $project, which adds nested objects and expressions
        kAddFields,  ///< that of $addFields, in which numbers and Booleans are constants
    };

    /// Adds the inputs of the projection to `dependencies`. Fails with 22023 if it mixes inclusion and exclusion or has
    /// overlapping paths, and like parse_expression().
    static Result<Projection> parse(JsonbView source, Syntax syntax, Dependencies& dependencies);

    /// Returns the projection of `document`. REQUIRES: `evaluator` was started with it.
    FieldResult apply(JsonbView document, Evaluator& evaluator) const;

  private:
    /// A tree of the listed paths. A path ends at a node without children.
    struct Node {
        std::map<std::string_view, Node, JsonbKeyOrder> children;
        Expression value;       ///< of a computed field
        bool computes = false;  ///< at this node or below it
    };
    class Parser;

    FieldResult project(DocumentField value, const Node& node, std::size_t depth,
                        Evaluator& evaluator) const;

    Node root_;
    bool includes_ = false;  // whether fields that are not listed are removed
};

}  // namespace aerolith::pipelines
