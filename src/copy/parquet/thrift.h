#pragma once

#include <span>
#include <string>
#include <vector>

#include "common/result.h"

// Thrift's compact protocol (doc/specs/thrift-compact-protocol.md of Apache Thrift), which encodes Parquet's metadata.
namespace aerolith::parquet {

/// Returns the error 22P04 for a file that violates the format.
Error corrupt(std::string_view problem);

/// Remove a value from the start of `in`. Fail with 22P04 if `in` is too short.
Result<std::string_view> take_bytes(std::string_view& in, std::uint64_t count);
Result<std::uint64_t> take_varint(std::string_view& in);
Result<std::int64_t> take_zigzag(std::string_view& in);
void append_varint(std::uint64_t value, std::string& out);

/// A decoded value of any type. A field that is missing, or has another type than expected, reads as empty.
struct Thrift {
    std::int16_t id = 0;  ///< the field number; 0 for a missing field and for an element of a list
    std::int64_t integer = 0;   ///< also a Boolean
    std::string_view bytes;     ///< points into the input
    std::vector<Thrift> items;  ///< the fields of a struct, or the elements of a list

    const Thrift& operator[](std::int16_t field) const;
    bool exists() const { return id != 0; }
};

/// Removes a struct from the start of `in`.
Result<Thrift> take_struct(std::string_view& in);

/// Encodes a struct. Fields must be added in ascending order of their numbers.
class ThriftStruct {
  public:
    ThriftStruct& boolean(int field, bool value);
    ThriftStruct& i8(int field, std::int8_t value);
    ThriftStruct& i32(int field, std::int64_t value);
    ThriftStruct& i64(int field, std::int64_t value);
    ThriftStruct& binary(int field, std::string_view value);
    ThriftStruct& child(int field, const ThriftStruct& value);
    ThriftStruct& children(int field, std::span<const ThriftStruct> values);
    ThriftStruct& i32_list(int field, std::span<const int> values);
    ThriftStruct& binary_list(int field, std::span<const std::string> values);

    void append_to(std::string& out) const { out.append(bytes_).push_back('\0'); }

  private:
    void begin_field(int field, int type);
    void begin_list(int field, int type, std::size_t size);

    std::string bytes_;
    int last_field_ = 0;
};

}  // namespace aerolith::parquet
