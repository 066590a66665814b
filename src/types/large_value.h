#pragma once

#include <string>
#include <string_view>

#include "common/bytes.h"
#include "types/own/own_types.h"

namespace aerolith {

/// Values of this size or more are stored out of line by default; see docs/guides/large-values.md.
inline constexpr std::size_t kLargeValueBytes = 8 * 1024;

/// How the chunks of a large value are compressed. The letters are stored: never change them.
enum class Compression : char { kNone = 'n', kLz4 = 'l', kZstd = 'z' };

/// Returns whether a column of this type can have values that are stored out of line.
inline bool may_be_large(Type type) {
    type = base_type(type);
    const TypeInfo& info = type_info(type.oid);
    if (info.physical != Physical::kBytes || info.storage == 'p') return false;
    // No value of the following types starts like a reference, so their limit can be raised
    // without a table rewrite.
    constexpr int kTypmodOffset = 4, kMaxCharacterBytes = 4;
    if (type.typmod >= 0 && (type.oid == type_oid::kVarchar || type.oid == type_oid::kBpchar))
        return type.typmod - kTypmodOffset >= int{kLargeValueBytes / kMaxCharacterBytes};
    return type.typmod < 0 || type.oid != type_oid::kNumeric;
}

/// Takes the place of an out-of-line value in its row. On disk, big endian:
///
///   reference = FF 00 'L' 'V' form(u8) compression(u8) number(u64) size(u64) top(20 bytes)
///
/// A user value that matches() is itself stored out of line, however short it is. In a stored row,
/// bytes that match are therefore always a reference. Elsewhere, they are always a user value.
struct ValueReference {
    static constexpr std::string_view kMagic{"\xff\0LV", 4};
    static constexpr std::size_t kTopBytes = 20, kTopAt = 22, kBytes = kTopAt + kTopBytes;

    enum class Form : char {
        kChunks = 'c',    ///< consecutive ranges of the value's bytes
        kDocument = 'd',  ///< a tree of pieces of a jsonb value
    };
    Form form = Form::kChunks;
    Compression compression = Compression::kNone;
    std::uint64_t number = 0;  ///< unique within the table; part of the keys of the chunks
    std::uint64_t size = 0;    ///< of the uncompressed value, in bytes
    std::string top = {};      ///< the name of a document's top piece

    /// Returns whether the bytes have the length and the prefix of a reference.
    static bool matches(std::string_view bytes) {
        return bytes.size() == kBytes && bytes.starts_with(kMagic);
    }
    /// REQUIRES: matches(stored).
    static ValueReference decode(std::string_view stored) {
        return {static_cast<Form>(stored[4]), static_cast<Compression>(stored[5]),
                load_big<std::uint64_t>(stored.data() + 6),
                load_big<std::uint64_t>(stored.data() + 14), std::string(stored.substr(kTopAt))};
    }
    std::string encode() const {
        std::string stored(kMagic);
        stored += static_cast<char>(form);
        stored += static_cast<char>(compression);
        append_big(stored, number);
        append_big(stored, size);
        (stored += top).resize(kBytes);
        return stored;
    }
};

/// pg_column_compression(), and the function that the planner calls instead with a column's stored
/// form.
inline constexpr Oid kColumnCompressionFunction = 2121, kStoredCompressionFunction = 15870;

}  // namespace aerolith
