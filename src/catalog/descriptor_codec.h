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

/// Decodes the result of encode_descriptor(), ignoring unknown fields. XX001: the bytes are
/// malformed or truncated, hold a value out of range, or describe another kind of object.
Result<DatabaseDescriptor> decode_database(std::string_view bytes);
Result<SchemaDescriptor> decode_schema(std::string_view bytes);
Result<RoleDescriptor> decode_role(std::string_view bytes);
Result<RelationDescriptor> decode_relation(std::string_view bytes);
Result<LargeObjectDescriptor> decode_large_object(std::string_view bytes);
template <ObjectDescriptor Descriptor>
Result<Descriptor> decode_object(std::string_view bytes);

}  // namespace aerolith
