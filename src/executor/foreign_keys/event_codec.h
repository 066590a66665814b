#pragma once

#include <map>

#include "common/bytes.h"
#include "executor/foreign_keys/foreign_key_event.h"

namespace aerolith {

/// Converts queued events to bytes and back, within one process. Only keys and rows become bytes. The rest of
/// an event, its *shape*, is shared by many events and stays in the codec.
class EventCodec {
  public:
    void encode(const ForeignKeyEvent& event, ByteWriter& writer);
    /// Reads an event that this codec has encoded.
    Result<ForeignKeyEvent> decode(ByteReader& reader) const;

  private:
    /// The addresses stay unique, because the shape keeps their objects alive.
    using ShapeKey = std::tuple<ForeignKeyEvent::Kind, const void*, const void*, const void*,
                                std::uint64_t, std::uint64_t, std::vector<std::int16_t>>;
    std::uint32_t shape_of(const ForeignKeyEvent& event);

    std::map<ShapeKey, std::uint32_t> numbers_;
    std::vector<ForeignKeyEvent> shapes_;
};

/// Returns the size of the value's data. REQUIRES: it is not NULL.
std::size_t encoded_value_bytes(const Value& value);

}  // namespace aerolith
