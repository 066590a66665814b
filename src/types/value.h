#pragma once

#include <string>
#include <utility>

#include "types/datum.h"
#include "types/type.h"
#include "types/type_info.h"

namespace aerolith {

/// A typed, nullable value that owns its bytes. Used for constants, parameters and column defaults.
class Value {
  public:
    Value() = default;
    static Value null(Type type) { return Value(type); }
    template <class T>
    static Value of(Type type, T scalar) {
        Value value(type);
        value.is_null_ = false;
        if constexpr (std::is_same_v<T, std::string_view>)
            value.bytes_ = scalar;
        else
            value.scalar_ = Datum::of(scalar);
        value.physical_ = physical_of<T>();
        return value;
    }
    static Value text(std::string_view text) {
        return of<std::string_view>({type_oid::kText}, text);
    }
    static Value boolean(bool truth) { return of<bool>({type_oid::kBool}, truth); }
    static Value int4(std::int32_t number) { return of<std::int32_t>({type_oid::kInt4}, number); }
    static Value int8(std::int64_t number) { return of<std::int64_t>({type_oid::kInt8}, number); }
    /// Returns a Value with a copy of `datum`, including any bytes that it points to.
    static Value from(Type type, Physical physical, Datum datum) {
        Value value(type);
        value.is_null_ = false;
        value.physical_ = physical;
        if (physical == Physical::kBytes)
            value.bytes_ = datum.as<std::string_view>();
        else
            value.scalar_ = datum;
        return value;
    }

    /// A faster equivalent of `*this = of(type, scalar)` for tight loops. REQUIRES: T is not std::string_view.
    template <class T>
    void set(Type type, T scalar) {
        type_ = type;
        is_null_ = false;
        physical_ = physical_of<T>();
        scalar_.set(scalar);
    }
    /// Appends to the value's bytes. REQUIRES: the value is non-NULL and of a kBytes type.
    void append(std::string_view bytes) { bytes_ += bytes; }
    /// Overwrites part of the value's bytes, starting at `offset`. REQUIRES: the range lies within the value.
    void overwrite(std::size_t offset, std::string_view bytes) {
        bytes.copy(bytes_.data() + offset, bytes.size());
    }

    const Type& type() const { return type_; }
    void set_type(Type type) { type_ = type; }
    bool is_null() const { return is_null_; }
    /// Returns a Datum that is valid until this Value is modified or destroyed. REQUIRES: !is_null().
    Datum datum() const {
        return physical_ == Physical::kBytes ? Datum::of<std::string_view>(bytes_) : scalar_;
    }
    template <class T>
    T as() const {
        if constexpr (std::is_same_v<T, std::string_view>)
            return datum().as<T>();
        else
            return scalar_.as<T>();
    }

  private:
    explicit Value(Type type) : type_(type) {}

    Type type_;
    bool is_null_ = true;
    Physical physical_ = Physical::kInt64;
    Datum scalar_;
    std::string bytes_;
};

/// Returns a NULL if `is_null`, and otherwise a Value with a copy of `datum`.
inline Value nullable_value(Type type, bool is_null, Datum datum) {
    return is_null ? Value::null(type) : Value::from(type, physical_of_type(type.oid), datum);
}

/// Converts text with the input function of `type`, or fails with 0A000 if it has none. Does not check the constraints
/// of a domain.
Result<Value> parse_typed(std::string_view text, Type type, const FormatSettings& format);
/// Coerces `datum` to the modifier of `type`. REQUIRES: the type has TypeInfo::apply_typmod.
Result<Value> fit_to_typmod(Datum datum, Type type, bool is_explicit);

/// Returns the result of the output function of `type`.
std::string printed_text(Oid type, Datum datum, const FormatSettings& format);
/// REQUIRES: `value` is not NULL.
inline std::string printed_text(const Value& value, const FormatSettings& format) {
    return printed_text(value.type().oid, value.datum(), format);
}

/// Returns true if both values are NULL or have identical bytes. 1.0 and 1.00 differ, as do 0 and -0, and NaN equals
/// itself. REQUIRES: the values have the same physical type.
bool same_image(const Value& left, const Value& right);

}  // namespace aerolith
