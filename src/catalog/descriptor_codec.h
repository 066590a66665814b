#pragma once

#include <string>
#include <string_view>

#include "catalog/descriptors.h"
#include "catalog/large_object.h"
#include "catalog/object_kinds.h"

namespace aerolith {

/// Returns the stored form of a descriptor: a StoredDescriptor of descriptors.proto. Equal
/// descriptors have equal bytes, so callers may compare or digest them. Thread-safe.
template <class Descriptor>
std::string encode_descriptor(const Descriptor& object);
/// Also sets `memory` to an estimate of the bytes that the descriptor takes. Short strings count as a fixed amount, so
/// that renaming does not change the estimate.
template <class Descriptor>
std::string encode_descriptor(const Descriptor& object, std::size_t& memory);

/// Decodes the result of encode_descriptor(), ignoring unknown fields. XX001: the bytes are
/// malformed or truncated, hold a value out of range, or describe another kind of object.
Result<DatabaseDescriptor> decode_database(std::string_view bytes);
Result<SchemaDescriptor> decode_schema(std::string_view bytes);
Result<RoleDescriptor> decode_role(std::string_view bytes);
Result<RelationDescriptor> decode_relation(std::string_view bytes);
Result<LargeObjectDescriptor> decode_large_object(std::string_view bytes);
template <ObjectDescriptor Descriptor>
Result<Descriptor> decode_object(std::string_view bytes);
/// Decodes a descriptor of any kind, and sets `memory` as encode_descriptor() does.
template <class Descriptor>
Result<Descriptor> decode_descriptor(std::string_view bytes, std::size_t& memory);

}  // namespace aerolith
