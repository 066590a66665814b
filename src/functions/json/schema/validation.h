#pragma once

#include <fmt/format.h>

#include "functions/json/schema/schema.h"

namespace aerolith {

/// The value being validated, with its location in the document.
struct SchemaInstance {
    JsonbView value;
    const SchemaInstance* parent = nullptr;
    std::string_view key = {};  ///< the key, if the parent is an object
    std::size_t index = 0;      ///< the index, if the parent is an array

    SchemaInstance member(std::size_t at) const { return {value.member(at), this, value.key(at)}; }
    SchemaInstance item(std::size_t at) const { return {value.item(at), this, {}, at}; }
    /// Returns the location as a jsonpath, such as $.items[2].
    std::string path() const;
};

/// The state of validating one document against a schema.
class SchemaValidation {
  public:
    /// `most` is the maximum number of violations to record as messages.
    SchemaValidation(JsonbView root, std::size_t most, EvalContext& context)
        : context(context), root_(root), max_errors_(most) {}

    /// Returns true if `instance` is valid against `schema`, and records any violations.
    Result<bool> apply(JsonbView schema, const SchemaInstance& instance);
    /// Returns true if `instance` is valid against `schema`, without recording violations.
    Result<bool> holds(JsonbView schema, const SchemaInstance& instance);
    /// Validates `instance` against the subschema that `reference` (a $ref value) points to, and records any
    /// violations.
    Result<bool> follow(std::string_view reference, const SchemaInstance& instance);

    /// Records a violation at `instance`, unless the maximum number has been reached. Always returns false.
    template <class... Parts>
    bool refuse(const SchemaInstance& instance, fmt::format_string<Parts...> what,
                Parts&&... parts) {
        if (wants_more())
            violations.push_back(instance.path() + ": " +
                                 fmt::format(what, std::forward<Parts>(parts)...));
        return false;
    }
    /// Returns true if validation should continue after a violation, to collect more messages.
    bool wants_more() const { return violations.size() < max_errors_; }

    EvalContext& context;
    std::vector<std::string> violations;

  private:
    const JsonbView root_;
    std::size_t max_errors_;
    std::size_t depth_ = 0;
};

/// The arguments of a keyword's check: the keyword's value, the schema that contains it, and the instance to validate.
struct KeywordUse {
    SchemaValidation& run;
    JsonbView value, schema;
    const SchemaInstance& instance;
};

/// Defines a JSON Schema keyword: the kind of value that it takes, and its check.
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
    /// The JSON type of the instances that the keyword constrains; nullopt means all types.
    std::optional<JsonKind> of = {};
    /// Checks an instance. Null if the keyword has no effect or is evaluated by another keyword.
    Result<bool> (*holds)(const KeywordUse& use) = nullptr;
};
/// Returns the keyword called `name`, or nullptr if it is unknown and therefore ignored.
const SchemaKeyword* find_schema_keyword(std::string_view name);

/// Resolves "#", a JSON Pointer such as "#/$defs/a" (RFC 6901), or "#anchor" within `root`. Returns nullopt if the
/// target does not exist.
std::optional<JsonbView> resolve_schema_reference(JsonbView root, std::string_view reference);

}  // namespace aerolith

/// Formats a jsonb value for messages, truncated to 80 characters.
template <>
struct fmt::formatter<aerolith::JsonbView> : fmt::formatter<std::string_view> {
    fmt::format_context::iterator format(aerolith::JsonbView value, fmt::format_context& out) const;
};
