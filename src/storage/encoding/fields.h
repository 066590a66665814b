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

}  // namespace aerolith
