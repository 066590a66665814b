#pragma once

#include <map>

#include "functions/json/documents/field_path.h"

namespace aerolith {

/// A MongoDB-style projection: the fields to keep, or the fields to remove. It points into the jsonb that it was parsed
/// from. The member "_id" is kept unless the projection excludes it.
class DocumentProjection {
  public:
    /// Fails with 22023 if the projection mixes inclusion and exclusion or has overlapping paths, and with 0A000 for a
    /// value other than a Boolean or a number.
    static Result<DocumentProjection> parse(JsonbView projection);

    /// Appends the projected document to `out` as jsonb.
    void apply(JsonbView document, std::string& out) const;

  private:
    /// A tree of the listed paths. A path ends at a node without children.
    struct Node {
        std::map<std::string_view, Node> children;
    };

    Status add(std::string_view field);
    void prune(JsonTree& value, const Node& node) const;

    Node root_;
    bool includes_ = false;
};

}  // namespace aerolith
