#include "extensions/postgis/functions/gathered_rows.h"

#include "types/record/record.h"

namespace aerolith::postgis {

void GatheredRows::append(std::string_view bytes, Arena& arena) {
    if (bytes.empty()) return;
    const std::size_t needed = size_ + bytes.size();
    if (needed >= 1u << 31)
        fail(Error(SqlState::kProgramLimitExceeded,
                   "the input of a spatial aggregate exceeds 2 GB"));
    if (needed > capacity_) {
        capacity_ = static_cast<std::uint32_t>(needed + needed / 2);
        char* larger = static_cast<char*>(arena.allocate(capacity_, 1));
        std::copy_n(std::exchange(values_, larger), size_, larger);
    }
    bytes.copy(
        const_cast<char*>(values_) + std::exchange(size_, static_cast<std::uint32_t>(needed)),
        bytes.size());
}

void GatheredRows::add(std::span<const Vector> arguments, std::size_t row, bool keeps_nulls,
                       Arena& arena) {
    const bool is_null = arguments[0].is_null(row);
    if (is_null && !keeps_nulls) return;
    if (!parameters_ && arguments.size() > 1) {
        RecordBuilder record(arguments.size() - 1);
        for (const Vector& argument : arguments.subspan(1)) record.add("", argument, row);
        parameters_ = arena.copy(record.bytes()).data();
        parameters_size_ = static_cast<std::uint32_t>(record.bytes().size());
    }
    const auto value = is_null ? std::string_view() : arguments[0].at(row).as<std::string_view>();
    const auto size = static_cast<std::uint32_t>(value.size());
    append({reinterpret_cast<const char*>(&size), sizeof size}, arena);
    append(value, arena);
}

void GatheredRows::merge(const GatheredRows& other, Arena& arena) {
    if (!parameters_)
        parameters_ = arena.copy({other.parameters_, other.parameters_size_}).data(),
        parameters_size_ = other.parameters_size_;
    append({other.values_, other.size_}, arena);
}

std::vector<std::string_view> GatheredRows::values() const {
    std::vector<std::string_view> all;
    for (ByteReader reader({values_, size_}); !reader.at_end();)
        all.push_back(must(reader.get_string()));
    return all;
}

std::vector<Geometry> GatheredRows::geometries() const {
    std::vector<Geometry> all;
    for (const std::string_view value : values())
        all.push_back(value.empty() ? Geometry() : Stored(value).decode());
    return all;
}

std::optional<Datum> GatheredRows::parameter_datum(std::size_t index) const {
    const std::vector<RecordField> fields =
        parameters_ ? read_record({parameters_, parameters_size_}) : std::vector<RecordField>();
    return index < fields.size() && !fields[index].is_null ? std::optional(fields[index].value)
                                                           : std::nullopt;
}

Status binding::gather(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                       std::byte* const* states, Arena& arena) {
    return caught([&] {
        for (std::size_t row = 0; row < count; ++row)
            state_in<GatheredRows>(states[row]).add(arguments, row, false, arena);
    });
}

}  // namespace aerolith::postgis
