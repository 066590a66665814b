#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "common/bytes.h"
#include "common/result.h"
#include "types/type_info.h"

namespace aerolith {

/// Helpers shared by the type implementations. Each type fills in its TypeInfo in a function
/// `describe_<type>(TypeInfo&)`, which is registered in list.cpp.

/// Returns isspace(c) for the C locale, which is the whitespace test of PostgreSQL's input functions.
inline bool is_space(char c) {
    return c == ' ' || (c >= '\t' && c <= '\r');
}
std::string_view trim_spaces(std::string_view text);
/// Compares two strings, ignoring ASCII case in `text`. `lower` must be in lower case.
bool equals_ignoring_case(std::string_view text, std::string_view lower);

/// Returns `text` with its ASCII letters in lower or upper case.
std::string with_ascii_lower(std::string_view text);
std::string with_ascii_upper(std::string_view text);

/// Moves one field of a record or range literal from `rest` to `value`, and resolves its quotes and backslashes. The
/// field ends before an unquoted character of `ends`. Returns false if the input ends first.
bool take_quoted_field(std::string_view& rest, std::string_view ends, std::string& value);
/// Appends one field of a record or range literal in double quotes.
void append_quoted_field(std::string_view text, std::string& out);
/// Appends an element of an array or hstore literal in double quotes, with backslash escapes.
void append_quoted_element(std::string_view text, std::string& out);
/// Returns `text` as a standard string literal, in which a backslash is an ordinary character.
std::string single_quoted(std::string_view text);

/// Validates the length n of a type such as varchar(n) or bit(n), and returns it. Fails with 22023.
Result<std::int32_t> parse_length_modifier(std::span<const std::int32_t> numbers,
                                           std::string_view type_name, std::int32_t max_length);

/// Returns error 22P02: `invalid input syntax for type <type_name>: "<text>"`.
Error invalid_text(std::string_view type_name, std::string_view text);
/// Returns error 22P03, for a binary value that has trailing bytes or invalid content.
Error invalid_binary();
/// Returns error 08P01, for a binary value that is too short.
Error truncated_binary();
/// Checks that `wire` has exactly `size` bytes. Fails with 22P03 if it is longer and with 08P01 if it is shorter.
Status check_binary_size(std::string_view wire, std::size_t size);

/// Returns a well-distributed 64-bit hash of an integer.
inline std::uint64_t hash_integer(std::uint64_t value) {
    value ^= value >> 32;
    value *= 0xd6e8feb86659fd93ull;
    value ^= value >> 32;
    value *= 0xd6e8feb86659fd93ull;
    return value ^ value >> 32;
}
std::uint64_t hash_bytes(std::string_view bytes);

template <class T>
int compare_scalars(Datum left, Datum right) {
    T a = left.as<T>(), b = right.as<T>();
    return a < b ? -1 : a > b;
}

/// Appends a signed integer in big-endian order with its sign bit flipped, so that memcmp() order is numeric order.
template <class T>
void append_signed_key(T value, std::string& out) {
    using U = std::make_unsigned_t<T>;
    append_big<U>(out, static_cast<U>(value) ^ static_cast<U>(U{1} << (sizeof(T) * 8 - 1)));
}

/// Appends an order-preserving key for a string that may contain zero bytes: 00 is escaped as 00 FF, and the terminator
/// 00 01 sorts before any continuation.
void append_escaped_key(std::string_view bytes, std::string& out);

/// Parses a big-endian integer in binary wire format. Fails unless `wire` has exactly sizeof(T) bytes.
template <class T>
Result<T> receive_integer(std::string_view wire) {
    TRY(check_binary_size(wire, sizeof(T)));
    return load_big<T>(wire.data());
}

/// Removes `size` bytes from the front of `wire` and returns them. Fails with 08P01 if it is too short.
inline Result<std::string_view> take_wire_bytes(std::string_view& wire, std::size_t size) {
    if (wire.size() < size) return truncated_binary();
    return std::exchange(wire, wire.substr(size)).substr(0, size);
}

/// Removes a big-endian integer from the front of `wire` and returns it. Fails with 08P01 if it is too short.
template <class T>
Result<T> take_wire_number(std::string_view& wire) {
    return load_big<T>(TRY(take_wire_bytes(wire, sizeof(T))).data());
}

/// Appends a value as arrays, ranges and records store it: its size (u32, little endian) and its bytes.
inline void append_sized_datum(Physical physical, Datum value, std::string& out) {
    dispatch_physical(physical, [&]<class T>() {
        if constexpr (std::is_same_v<T, std::string_view>) {
            append_little(out, static_cast<std::uint32_t>(value.as<T>().size()));
            out.append(value.as<T>());
        } else {
            append_little(out, static_cast<std::uint32_t>(sizeof(T)));
            append_little(out, value.as<T>());
        }
    });
}

/// Decodes the bytes that append_sized_datum() writes after the size. A kBytes result points into `bytes`.
inline Datum datum_of_bytes(Physical physical, std::string_view bytes) {
    return dispatch_physical(physical, [&]<class T>() {
        if constexpr (std::is_same_v<T, std::string_view>)
            return Datum::of(bytes);
        else
            return Datum::of(load_little<T>(bytes.data()));
    });
}

}  // namespace aerolith
