// Checks that a JSON Schema is well formed. Validation assumes that this check has passed.
#include <set>

#include "common/stop_point.h"
#include "functions/json/schema/validation.h"
#include "functions/regex/regex.h"
#include "types/numeric/numeric.h"

namespace aerolith {
namespace {

class SchemaCheck {
  public:
    explicit SchemaCheck(JsonbView root) : root_(root), open_{root} {}

    Status run() {
        while (!open_.empty()) {
            stop_point();
            const JsonbView schema = open_.back();
            open_.pop_back();
            if (is_truth(schema)) continue;
            if (!schema.is_object())
                return invalid("a schema must be an object or a boolean, not {}", schema);
            for (std::size_t at = 0; at < schema.size(); ++at)
                if (const SchemaKeyword* keyword = find_schema_keyword(schema.key(at));
                    keyword && !TRY(takes(*keyword, schema.member(at))))
                    return invalid("keyword \"{}\" does not accept the value {}", keyword->name, schema.member(at));
        }
        return {};
    }

  private:
    using Takes = SchemaKeyword::Takes;

    template <class... Parts>
    static Error invalid(fmt::format_string<Parts...> what, Parts&&... parts) {
        return error(SqlState::kInvalidParameterValue, "invalid JSON schema: {}",
                     fmt::format(what, std::forward<Parts>(parts)...));
    }
    static bool is_truth(JsonbView value) {
        return value.kind() == JsonKind::kTrue || value.kind() == JsonKind::kFalse;
    }
    static bool is_name(JsonbView value) { return value.kind() == JsonKind::kString; }
    static bool is_type(JsonbView value) {
        constexpr std::string_view kTypes[] = {"null",   "boolean", "integer", "number",
                                               "string", "array",   "object"};
        return is_name(value) && std::ranges::count(kTypes, value.text()) > 0;
    }
    static bool is_array_of(JsonbView value, const auto& is_item) {
        for (std::size_t at = 0; value.is_array() && at < value.size(); ++at)
            if (!is_item(value.item(at))) return false;
        return value.is_array();
    }
    bool look_at(JsonbView schema) {
        open_.push_back(schema);
        return true;
    }

    Result<bool> takes(const SchemaKeyword& keyword, JsonbView value) {
        const bool is_number = value.kind() == JsonKind::kNumber;
        switch (keyword.takes) {
            case Takes::kAnything:
                return true;
            case Takes::kNumber:
                return is_number;
            case Takes::kPositiveNumber:
                return is_number && jsonb_number(value).sign() > 0;
            case Takes::kCount:
                return is_number && jsonb_number(value).sign() >= 0 &&
                       trim_numeric(jsonb_number(value)).scale <= 0;
            case Takes::kBoolean:
                return is_truth(value);
            case Takes::kArray:
                return value.is_array();
            case Takes::kNames:
                return is_array_of(value, is_name);
            case Takes::kTypes:
                return is_type(value) || is_array_of(value, is_type);
            case Takes::kPattern:
                return is_name(value) && TRY(Regex::compile(value.text())) != nullptr;
            case Takes::kReference:
                return is_name(value) && TRY(takes_reference(value.text()));
            case Takes::kSchemaOrSchemas:
                if (value.is_array()) break;
                [[fallthrough]];
            case Takes::kSchema:
                return look_at(value);
            case Takes::kSchemas:
                break;
            case Takes::kSchemasByName:
            case Takes::kSchemasByPattern:
            case Takes::kDependencies:
                return value.is_object() && TRY(takes_members(keyword.takes, value));
            case Takes::kRefused:
                return not_supported(fmt::format("\"{}\" in a JSON schema", keyword.name));
        }
        return is_array_of(value, [this](JsonbView item) { return look_at(item); });
    }

    Result<bool> takes_members(Takes takes, JsonbView value) {
        for (std::size_t at = 0; at < value.size(); ++at) {
            if (takes == Takes::kSchemasByPattern) TRY(Regex::compile(value.key(at)));
            if (takes != Takes::kDependencies || !is_array_of(value.member(at), is_name))
                look_at(value.member(at));
        }
        return true;
    }

    Result<bool> takes_reference(std::string_view reference) {
        if (!reference.starts_with('#'))
            return not_supported("a JSON schema that refers to another document")
                .hint("Copy the referenced schema into \"$defs\" and refer to it as \"#/$defs/name\".");
        if (!followed_.insert(reference).second) return true;
        const std::optional<JsonbView> target = resolve_schema_reference(root_, reference);
        if (!target) return invalid("reference \"{}\" cannot be resolved", reference);
        return look_at(*target);
    }

    const JsonbView root_;
    std::vector<JsonbView> open_;
    std::set<std::string_view> followed_;
};

}  // namespace

Status check_json_schema(JsonbView schema) {
    return SchemaCheck(schema).run();
}

}  // namespace aerolith
