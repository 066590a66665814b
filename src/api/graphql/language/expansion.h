#pragma once

#include <set>

#include "api/graphql/language/coercion.h"

namespace aerolith::api::graphql {

/// A field of the response, after expanding fragments, applying directives and merging fields with the same key.
struct SelectedField {
    std::string key;
    const Field* field = nullptr;
    Value arguments{};  ///< Coerced. Its position is that of the field.
    std::vector<SelectedField> children{};
    std::size_t id = 0;  ///< Numbers the fields of an operation from 0.

    /// Returns whether a child selects the field called `name`.
    bool selects(std::string_view name) const;
};

/// Expands operations to trees of fields, and checks the rules of section 5 of the specification that apply to
/// selections, arguments and directives. All types are objects, so a fragment applies only to its own type, and fields
/// can be merged exactly if their names and arguments are equal. That makes the check linear in the expanded size,
/// which the budget of `coercion` limits.
class Expansion {
  public:
    /// Validation must also visit the selections that @skip and @include omit.
    enum class Mode { kValidate, kExecute };

    Expansion(const TypeSystem& types, const Document& document, const InputCoercion& coercion,
              Mode mode)
        : types_(types), document_(document), coercion_(coercion), mode_(mode) {}

    Result<std::vector<SelectedField>> expand(const Operation& operation);
    std::size_t field_count() const { return field_count_; }
    bool has_used(const Selection& fragment) const { return used_fragments_.contains(&fragment); }

  private:
    using Occurrences = std::vector<const Selection*>;
    struct FieldGroups {
        std::vector<Occurrences> groups;
        std::map<std::string_view, std::size_t> by_key;
        std::set<const Selection*> fragments;
    };

    Result<bool> is_included(const Directives& directives, std::string_view location) const;
    Status collect(const NamedType& type, const Selection& parent, FieldGroups& found, int depth);
    Result<std::vector<SelectedField>> expand_children(const NamedType& type,
                                                       const Occurrences& parents, int depth);
    Result<SelectedField> merge(const NamedType& type, const Occurrences& group, int depth);

    const TypeSystem& types_;
    const Document& document_;
    const InputCoercion& coercion_;
    const Mode mode_;
    std::size_t field_count_ = 0;
    std::set<const Selection*> used_fragments_;
};

}  // namespace aerolith::api::graphql
