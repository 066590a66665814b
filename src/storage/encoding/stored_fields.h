#pragma once

#include "storage/encoding/fields.h"

namespace aerolith {

/// Returns the serialized form of one value.
std::string encode_stored_fields(const auto& value) {
    return encode_fields(value);
}

/// Decodes the result of encode_stored_fields(). Fails with XX001 if it is malformed.
template <class T>
Result<T> decode_stored_fields(std::string_view bytes) {
    FieldReader reader(bytes);
    T value{};
    reader(value);
    if (reader.is_complete()) return value;
    return Error(SqlState::kDataCorrupted, "could not decode a stored record: it is corrupt");
}

}  // namespace aerolith
