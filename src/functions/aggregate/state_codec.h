#pragma once

#include "common/arena.h"
#include "common/field_codec.h"
#include "types/datum.h"

namespace aerolith {

/// Appends an aggregate state to a string, for transfer to another node. The state's `fields(archive)` lists data
/// stored in the arena with bytes(begin, size).
class StateWriter : public BasicFieldWriter<StateWriter, std::string&> {
  public:
    using BasicFieldWriter::BasicFieldWriter;

    void bytes(const char* begin, std::uint32_t size) { write(std::string_view(begin, size)); }

  private:
    friend BasicFieldWriter;
    using BasicFieldWriter::write;
    void write(const Interval& value) { (*this)(value.microseconds, value.days, value.months); }
};

/// Deserializes the output of StateWriter, copying variable-length data into the arena.
class StateReader : public BasicFieldReader<StateReader> {
  public:
    StateReader(std::string_view in, Arena& arena) : BasicFieldReader(in), arena_(arena) {}

    void bytes(const char*& begin, std::uint32_t& size) {
        std::string_view data;
        read(data);
        size = static_cast<std::uint32_t>(data.size());
        begin = size > 0 ? arena_.copy(data).data() : nullptr;
    }
    Arena& arena() const { return arena_; }
    /// Fails with 08P01 if the input was truncated or has trailing bytes.
    Status finish() const {
        if (is_complete()) return {};
        return Error(
            SqlState::kProtocolViolation,
            "could not decode aggregate state received from another node: data is corrupt");
    }

  private:
    friend BasicFieldReader;
    using BasicFieldReader::read;
    void read(Interval& value) { (*this)(value.microseconds, value.days, value.months); }

    Arena& arena_;
};

}  // namespace aerolith
