#include "copy/parquet/thrift.h"

#include <algorithm>

namespace aerolith::parquet {
namespace {

enum WireType : std::uint8_t {
    kStop,
    kTrue,
    kFalse,
    kByte,
    kI16,
    kI32,
    kI64,
    kDouble,
    kBinary,
    kList,
    kSet,
    kMap,
    kStruct
};

Result<std::uint8_t> take_byte(std::string_view& in) {
    return static_cast<std::uint8_t>(TRY(take_bytes(in, 1))[0]);
}

void append_zigzag(std::int64_t value, std::string& out) {
    append_varint(static_cast<std::uint64_t>(value) << 1 ^ static_cast<std::uint64_t>(value >> 63),
                  out);
}

Status take_value(std::string_view& in, int type, int depth, Thrift& out);

/// Unlike a field, a Boolean element has a byte of its own. So every element consumes input.
Status take_element(std::string_view& in, int type, int depth, Thrift& list) {
    return take_value(in, type == kTrue || type == kFalse ? kByte : type, depth + 1,
                      list.items.emplace_back());
}

Status take_fields(std::string_view& in, int depth, Thrift& out) {
    for (std::uint64_t id = 0;;) {
        const std::uint8_t head = TRY(take_byte(in));
        if (head == kStop) return {};
        id = head >> 4 ? id + (head >> 4) : static_cast<std::uint64_t>(TRY(take_zigzag(in)));
        // Lookups search the fields one by one, and no struct of the format has many.
        constexpr std::size_t kMaxFields = 256;
        if (out.items.size() == kMaxFields) return corrupt("the metadata has too many fields");
        Thrift& field = out.items.emplace_back();
        field.id = static_cast<std::int16_t>(id);
        TRY(take_value(in, head & 15, depth + 1, field));
    }
}

Status take_value(std::string_view& in, int type, int depth, Thrift& out) {
    constexpr int kMaxDepth = 32;
    if (depth > kMaxDepth) return corrupt("the metadata is nested too deeply");
    if (type == kStruct) return take_fields(in, depth, out);
    if (type == kTrue || type == kFalse) {
        out.integer = type == kTrue;
    } else if (type == kByte) {
        out.integer = TRY(take_byte(in));
    } else if (type == kI16 || type == kI32 || type == kI64) {
        out.integer = TRY(take_zigzag(in));
    } else if (type == kDouble || type == kBinary) {
        const std::uint64_t size = type == kDouble ? sizeof(double) : TRY(take_varint(in));
        out.bytes = TRY(take_bytes(in, size));
    } else if (type == kList || type == kSet) {
        const std::uint8_t head = TRY(take_byte(in));
        for (std::uint64_t left = head >> 4 == 15 ? TRY(take_varint(in)) : head >> 4; left > 0;
             --left)
            TRY(take_element(in, head & 15, depth, out));
    } else if (type == kMap) {
        std::uint64_t left = TRY(take_varint(in));
        for (const int types = left > 0 ? TRY(take_byte(in)) : 0; left > 0; --left) {
            TRY(take_element(in, types >> 4, depth, out));
            TRY(take_element(in, types & 15, depth, out));
        }
    } else {
        return corrupt("the metadata has an unknown type");
    }
    return {};
}

}  // namespace

Error corrupt(std::string_view problem) {
    return error(SqlState::kBadCopyFileFormat, "invalid Parquet file: {}", problem);
}

Result<std::string_view> take_bytes(std::string_view& in, std::uint64_t count) {
    if (count > in.size()) return corrupt("data ends unexpectedly");
    const std::string_view taken = in.substr(0, count);
    in.remove_prefix(count);
    return taken;
}

Result<std::uint64_t> take_varint(std::string_view& in) {
    std::uint64_t value = 0;
    for (int shift = 0; shift < 64; shift += 7) {
        const std::uint64_t byte = TRY(take_byte(in));
        value |= (byte & 0x7F) << shift;
        if (byte < 0x80) return value;
    }
    return corrupt("an integer is too long");
}

Result<std::int64_t> take_zigzag(std::string_view& in) {
    const std::uint64_t value = TRY(take_varint(in));
    return static_cast<std::int64_t>(value >> 1 ^ (0 - (value & 1)));
}

void append_varint(std::uint64_t value, std::string& out) {
    for (; value >= 0x80; value >>= 7) out += static_cast<char>(value | 0x80);
    out += static_cast<char>(value);
}

const Thrift& Thrift::operator[](std::int16_t field) const {
    static const Thrift missing;
    if (items.empty() || !items[0].exists()) return missing;  // also for a list
    const auto found = std::ranges::find(items, field, &Thrift::id);
    return found == items.end() ? missing : *found;
}

Result<Thrift> take_struct(std::string_view& in) {
    Thrift value;
    TRY(take_fields(in, 0, value));
    return value;
}

void ThriftStruct::begin_field(int field, int type) {
    const int delta = field - std::exchange(last_field_, field);
    ASSERT(delta > 0 && delta < 16);
    bytes_ += static_cast<char>(delta << 4 | type);
}

void ThriftStruct::begin_list(int field, int type, std::size_t size) {
    begin_field(field, kList);
    bytes_ += static_cast<char>(static_cast<int>(std::min<std::size_t>(size, 15)) << 4 | type);
    if (size >= 15) append_varint(size, bytes_);
}

ThriftStruct& ThriftStruct::boolean(int field, bool value) {
    begin_field(field, value ? kTrue : kFalse);
    return *this;
}

ThriftStruct& ThriftStruct::i8(int field, std::int8_t value) {
    begin_field(field, kByte);
    bytes_ += static_cast<char>(value);
    return *this;
}

ThriftStruct& ThriftStruct::i32(int field, std::int64_t value) {
    begin_field(field, kI32);
    append_zigzag(value, bytes_);
    return *this;
}

ThriftStruct& ThriftStruct::i64(int field, std::int64_t value) {
    begin_field(field, kI64);
    append_zigzag(value, bytes_);
    return *this;
}

ThriftStruct& ThriftStruct::binary(int field, std::string_view value) {
    begin_field(field, kBinary);
    append_varint(value.size(), bytes_);
    bytes_ += value;
    return *this;
}

ThriftStruct& ThriftStruct::child(int field, const ThriftStruct& value) {
    begin_field(field, kStruct);
    value.append_to(bytes_);
    return *this;
}

ThriftStruct& ThriftStruct::children(int field, std::span<const ThriftStruct> values) {
    begin_list(field, kStruct, values.size());
    for (const ThriftStruct& value : values) value.append_to(bytes_);
    return *this;
}

ThriftStruct& ThriftStruct::i32_list(int field, std::span<const int> values) {
    begin_list(field, kI32, values.size());
    for (const int value : values) append_zigzag(value, bytes_);
    return *this;
}

ThriftStruct& ThriftStruct::binary_list(int field, std::span<const std::string> values) {
    begin_list(field, kBinary, values.size());
    for (const std::string& value : values) {
        append_varint(value.size(), bytes_);
        bytes_ += value;
    }
    return *this;
}

}  // namespace aerolith::parquet
