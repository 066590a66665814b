#pragma once

#include <string>
#include <string_view>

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

}  // namespace aerolith
