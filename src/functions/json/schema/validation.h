#pragma once

#include <fmt/format.h>

#include "functions/json/schema/schema.h"

namespace aerolith {

/// The part of a document that is being looked at, and the way to it.
struct SchemaInstance {
    JsonbView value;
    const SchemaInstance* parent = nullptr;
    std::string_view key = {};  ///< in the parent, or
    std::size_t index = 0;

    SchemaInstance member(std::size_t at) const { return {value.member(at), this, value.key(at)}; }
    SchemaInstance item(std::size_t at) const { return {value.item(at), this, {}, at}; }
    /// As a jsonpath.
    std::string path() const;
};

/// One run of a schema over a document.
class SchemaValidation {
  public:
    /// `most`: of the violations, how many are to be put into words.
    SchemaValidation(JsonbView root, std::size_t most, EvalContext& context)
        : context(context), root_(root), most_(most) {}

    /// Whether it holds; what does not is noted.
    Result<bool> apply(JsonbView schema, const SchemaInstance& instance);
    /// The same without a note.
    Result<bool> holds(JsonbView schema, const SchemaInstance& instance);
    Result<bool> follow(std::string_view reference, const SchemaInstance& instance);

    /// False.
    template <class... Parts>
    bool refuse(const SchemaInstance& instance, fmt::format_string<Parts...> what,
                Parts&&... parts) {
        if (wants_more())
            violations.push_back(instance.path() + ": " +
                                 fmt::format(what, std::forward<Parts>(parts)...));
        return false;
    }
    /// Whether it is worth going on behind a violation.
    bool wants_more() const { return violations.size() < most_; }

    EvalContext& context;
    std::vector<std::string> violations;

  private:
    const JsonbView root_;
    std::size_t most_;
    std::size_t depth_ = 0;
};

/// What a keyword is given: its value, and the schema that it stands in.
struct KeywordUse {
    SchemaValidation& run;
    JsonbView value, schema;
    const SchemaInstance& instance;
};

struct SchemaKeyword {
    enum class Takes : std::uint8_t {
        kAnything,
        kNumber,
        kPositiveNumber,
        kCount,
        kBoolean,
        kArray,
        kNames,
        kTypes,
        kPattern,
        kReference,
        kSchema,
        kSchemas,
        kSchemaOrSchemas,
        kSchemasByName,
        kSchemasByPattern,
        kDependencies,
        kRefused,
    };
    std::string_view name;
    Takes takes;
    /// Of which values it says something; nothing: of all.
    std::optional<JsonKind> of = {};
    /// Null: another keyword looks at it, or none.
    Result<bool> (*holds)(const KeywordUse& use) = nullptr;
};
/// Null: it means nothing.
const SchemaKeyword* find_schema_keyword(std::string_view name);

/// "#", "#/$defs/a" (RFC 6901) or "#anchor"; nothing: the schema has no such part.
std::optional<JsonbView> resolve_schema_reference(JsonbView root, std::string_view reference);

}  // namespace aerolith

/// Cut short, for messages.
template <>
struct fmt::formatter<aerolith::JsonbView> : fmt::formatter<std::string_view> {
    fmt::format_context::iterator format(aerolith::JsonbView value, fmt::format_context& out) const;
};
