#pragma once

#include "functions/eval_context.h"
#include "types/json/jsonb.h"
#include "types/own/own_types.h"

namespace aerolith {

/// A value of type json or jsonb, or a part of one.
class AnyJson {
  public:
    AnyJson(JsonbView jsonb) : bytes_(jsonb.bytes()) {}
    static Result<AnyJson> of(Oid type, std::string_view bytes);

    JsonKind kind() const;
    bool is_jsonb() const { return !is_text_; }
    std::string_view bytes() const { return bytes_; }
    std::string json_text() const;
    /// As json_text(), but that a string has no quotes.
    std::string text() const;
    std::vector<AnyJson> elements() const;
    /// One for each field, by its name.
    std::vector<std::optional<AnyJson>> members(std::span<const RowTypeField> fields) const;

  private:
    explicit AnyJson(std::string_view text) : bytes_(text), is_text_(true) {}

    std::string_view bytes_;
    bool is_text_ = false;
};

// None of these minds the constraints of domains: check_domains() does.

/// The text as a value of a type, by the type's own input.
Result<Value> value_of_text(std::string_view text, Type type, const FormatSettings& settings);

/// A JSON value as one of a SQL type: arrays element by element, rows field by field, json as it
/// is, everything else by its text, strings without their quotes. JSON null is NULL.
Result<Value> populate(AnyJson json, Type type, const FormatSettings& settings);
/// The members of an object as fields of a row. What it lacks is as in `base`, a row or NULL.
Result<std::vector<Value>> populate_fields(AnyJson object, std::span<const RowTypeField> fields,
                                           const Value& base, const FormatSettings& settings);
Result<Value> populate_row(AnyJson object, std::span<const RowTypeField> fields, const Value& base,
                           const FormatSettings& settings);

/// Of its type, and of the types of its parts.
Status check_domains(const Value& value, EvalContext& context);

/// Whether a conversion failed for what it was given, not because the statement has to end.
bool is_conversion_error(const Error& error);

}  // namespace aerolith
