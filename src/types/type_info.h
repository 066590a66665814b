#pragma once

#include <concepts>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "common/result.h"
#include "types/datum.h"
#include "types/format_settings.h"
#include "types/type.h"

namespace aerolith {

struct TypeInfo;

/// A function pointer in a TypeInfo. The function may take the owning TypeInfo as an additional first argument, as the
/// functions of enum and array types do.
template <class Signature>
class TypeMethod;
template <class R, class... Args>
class TypeMethod<R(Args...)> {
  public:
    constexpr TypeMethod() = default;
    template <std::convertible_to<R (*)(Args...)> Function>
    constexpr TypeMethod(Function function) : plain_(function) {}
    template <std::convertible_to<R (*)(const TypeInfo&, Args...)> Function>
    constexpr TypeMethod(Function function) : of_type_(function) {}

    explicit operator bool() const { return plain_ || of_type_; }
    R operator()(Args... arguments) const {
        return plain_ ? plain_(std::forward<Args>(arguments)...)
                      : of_type_(*type_, std::forward<Args>(arguments)...);
    }
    /// Binds this method to its owning type. `type` must not be moved afterwards.
    void serve(const TypeInfo& type) { type_ = &type; }

  private:
    R (*plain_)(Args...) = nullptr;
    R (*of_type_)(const TypeInfo&, Args...) = nullptr;
    const TypeInfo* type_ = nullptr;
};

/// The pg_type attributes and the functions of one SQL type. There is one instance per type. All Datum arguments must
/// be non-NULL. A function that produces a kBytes value appends it to `bytes`, and the caller creates the Datum that
/// points to it.
struct TypeInfo {
    virtual ~TypeInfo() = default;

    /// Returns true for a true array type, but not for a domain over an array or a pseudo-type.
    bool is_array() const { return kind == 'b' && category == 'A' && element != kInvalidOid; }
    /// Returns the value that `parse`, `receive` or `apply_typmod` has produced. It may point into `bytes`.
    Datum result_datum(Datum returned, std::string_view bytes) const {
        return physical == Physical::kBytes ? Datum::of(bytes) : returned;
    }

    Oid oid = kInvalidOid;
    std::string_view name;      // pg_type.typname
    std::string_view sql_name;  // name printed by format_type(), such as "integer"
    std::int16_t length = -1;   // pg_type.typlen
    bool by_value = false;      // pg_type.typbyval
    char kind = 'b';            // pg_type.typtype: b base, c composite, d domain, e enum, p pseudo
    char category = 'U';        // pg_type.typcategory
    bool preferred = false;     // pg_type.typispreferred
    char alignment = 'i';       // pg_type.typalign
    char storage = 'p';         // pg_type.typstorage
    Oid element = kInvalidOid;  // element type, if this is an array type
    Oid array = kInvalidOid;    // array type whose elements have this type
    Oid collation = kInvalidOid;  // default collation: 100 for collatable types
    Physical physical = Physical::kBytes;

    /// The text input function. For kBytes types it appends the value to `bytes` and the returned Datum is meaningless.
    /// For other types the returned Datum is the value.
    TypeMethod<Result<Datum>(std::string_view text, std::int32_t typmod,
                             const FormatSettings& settings, std::string& bytes)>
        parse;
    /// The text output function. Appends to `out`.
    TypeMethod<void(Datum value, const FormatSettings& settings, std::string& out)> print;
    /// Parses PostgreSQL's binary wire format. Returns the value in the same way as `parse`.
    TypeMethod<Result<Datum>(std::string_view wire, std::int32_t typmod, std::string& bytes)>
        receive;
    /// Appends the value to `out` in PostgreSQL's binary wire format.
    TypeMethod<void(Datum value, std::string& out)> send;

    /// Compares two values like the type's default B-tree operator class, returning <0, 0 or >0. nullptr if the type
    /// has no ordering.
    int (*compare)(Datum left, Datum right) = nullptr;
    /// Hashes a value. Values that compare equal have the same hash.
    std::uint64_t (*hash)(Datum value) = nullptr;
    /// PostgreSQL's extended hash function of an extension's type, which assigns rows to hash partitions. May be nullptr.
    std::int64_t (*extended_hash)(std::string_view value, std::int64_t seed) = nullptr;

    /// Appends an order-preserving key encoding of the value: memcmp() orders the encodings as `compare` orders the
    /// values.
    void (*encode_key)(Datum value, std::string& out) = nullptr;

    /// Formats a type modifier, such as "(10,2)". nullptr if the type takes no modifier.
    std::string (*print_typmod)(std::int32_t typmod) = nullptr;
    /// Validates the modifiers written in SQL and encodes them as a typmod. nullptr if the type takes no modifier.
    Result<std::int32_t> (*parse_typmod)(std::span<const std::int32_t> numbers) = nullptr;
    /// Coerces a value to a type modifier, as in varchar(n), numeric(p,s) or timestamp(n). An explicit cast
    /// (`is_explicit`) silently truncates where an assignment would fail. Returns the value in the same way as `parse`.
    TypeMethod<Result<Datum>(Datum value, std::int32_t typmod, bool is_explicit,
                             std::string& bytes)>
        apply_typmod;
};

/// Returns the built-in or user-defined type with this OID, or nullptr if there is none. The result stays valid while
/// the running statement and its plan can be used, even if the type is replaced or dropped.
const TypeInfo* find_type(Oid oid);
/// Returns the built-in type with this pg_type.typname (such as "int4"), or nullptr if there is none.
const TypeInfo* find_type_by_name(std::string_view name);
/// Returns the type with this OID. REQUIRES: the type exists.
const TypeInfo& type_info(Oid oid);
/// Returns all built-in types.
std::span<const TypeInfo* const> all_types();

/// Registers a type that never changes, so that find_type() finds it in the whole process. For the types of a catalog, see
/// catalog/published_types.h. Thread-safe.
const TypeInfo& publish_type(std::unique_ptr<TypeInfo> type);

/// Returns the type's name as PostgreSQL's format_type() does, such as "character varying(10)" or "integer[]".
std::string format_type(Type type);

inline Physical physical_of_type(Oid oid) {
    return type_info(oid).physical;
}

}  // namespace aerolith
