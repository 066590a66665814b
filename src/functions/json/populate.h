#pragma once

#include "functions/eval_context.h"
#include "types/json/jsonb.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {

/// A non-owning view of a json or jsonb value, or of a value nested in one.
class AnyJson {
  public:
    AnyJson(JsonbView jsonb) : bytes_(jsonb.bytes()) {}
    /// Wraps `bytes`, a value of type json or jsonb. Fails if a json value has a string escape that text cannot
    /// represent.
    static Result<AnyJson> of(Oid type, std::string_view bytes);

    JsonKind kind() const;
    bool is_jsonb() const { return !is_text_; }
    std::string_view bytes() const { return bytes_; }
    std::string json_text() const;
    /// Like json_text(), but returns a string unquoted.
    std::string text() const;
    std::vector<AnyJson> elements() const;
    /// Returns, for each of `fields`, the object member of the same name, or nullopt if there is none.
    std::vector<std::optional<AnyJson>> members(std::span<const RowTypeField> fields) const;

  private:
    explicit AnyJson(std::string_view text) : bytes_(text), is_text_(true) {}

    std::string_view bytes_;
    bool is_text_ = false;
};

// The conversions below do not check domain constraints; call check_domains() on the result.

/// Converts `text` to `type` with the type's input function.
Result<Value> value_of_text(std::string_view text, Type type, const FormatSettings& settings);

/// Converts a JSON value to `type`. Arrays are converted element by element and composites field by field; json and
/// jsonb are copied. Other types parse the value's text, with strings unquoted. JSON null becomes SQL NULL.
Result<Value> populate(AnyJson json, Type type, const FormatSettings& settings);
/// Converts the members of a JSON object to the values of `fields`. A field without a member takes its value from
/// `base`, which is a row or NULL. Fails with 22023 if `object` is not an object.
Result<std::vector<Value>> populate_fields(AnyJson object, std::span<const RowTypeField> fields,
                                           const Value& base, const FormatSettings& settings);
/// Like populate_fields(), but returns the fields as one row of the type of `base`.
Result<Value> populate_row(AnyJson object, std::span<const RowTypeField> fields, const Value& base,
                           const FormatSettings& settings);

/// Checks `value` against the constraints of its type, if that is a domain, and of any domains nested in it.
Status check_domains(const Value& value, EvalContext& context);

/// Returns true if `error` was caused by the input value (SQLSTATE classes 22, 23 and 42), as opposed to a condition
/// such as cancellation that must abort the statement.
bool is_conversion_error(const Error& error);

}  // namespace aerolith
