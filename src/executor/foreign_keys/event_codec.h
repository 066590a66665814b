#pragma once

#include <map>
#include <optional>

#include "common/bytes.h"
#include "executor/foreign_keys/deferred_event.h"

namespace aerolith {

/// Serializes queued foreign key and trigger events for spilling, and reads them back in the same process. Only keys
/// and rows are serialized. The remaining fields of an event, its *shape*, are shared by many events and stay in the
/// codec.
class EventCodec {
  public:
    void encode(const DeferredEvent& event, ByteWriter& writer);
    /// Reads an event that this codec has encoded.
    Result<DeferredEvent> decode(ByteReader& reader) const;

  private:
    /// Identifies the fields that many events share. Its pointers stay unique, because `shapes_` keeps their objects
    /// alive. A trigger has no kind.
    using ShapeKey =
        std::tuple<std::optional<ConstraintEvent::Kind>, const void*, const void*, const void*,
                   std::uint64_t, std::uint64_t, std::vector<std::int16_t>>;
    std::uint32_t shape_of(const DeferredEvent& event);

    std::map<ShapeKey, std::uint32_t> numbers_;
    std::vector<DeferredEvent> shapes_;
};

/// Returns the size of the value's data in bytes. REQUIRES: the value is not NULL.
std::size_t encoded_value_bytes(const Value& value);

}  // namespace aerolith
