#pragma once

#include "common/field_codec.h"
#include "storage/encoding/key_value.h"
#include "storage/timestamp.h"

namespace aerolith {

/// Serializes messages and stored records, which may contain timestamps.
class FieldWriter : public BasicFieldWriter<FieldWriter> {
    friend BasicFieldWriter;
    using BasicFieldWriter::write;
    void write(const Timestamp& timestamp) { write(timestamp.value); }
};

/// Deserializes the output of FieldWriter.
class FieldReader : public BasicFieldReader<FieldReader> {
  public:
    using BasicFieldReader::BasicFieldReader;

    /// Fails with 08P01 if the input read so far is malformed.
    Status status() const { return failed() ? Status(corrupt()) : Status(); }
    /// Like status(), but also fails if unread bytes remain.
    Status finish() const { return is_complete() ? Status() : Status(corrupt()); }
    static Error corrupt() {
        return Error(SqlState::kProtocolViolation, "message from another node is malformed");
    }

  private:
    friend BasicFieldReader;
    using BasicFieldReader::read;
    void read(Timestamp& timestamp) { read(timestamp.value); }
};

/// Returns the serialized form of the values.
std::string encode_fields(const auto&... values) {
    FieldWriter writer;
    writer(values...);
    return writer.take();
}

/// Decodes the result of encode_fields() for one value. Fails with 08P01 if it is malformed.
template <class T>
Result<T> decode_fields(std::string_view bytes) {
    FieldReader reader(bytes);
    T value;
    reader(value);
    TRY(reader.finish());
    return value;
}

}  // namespace aerolith
