#pragma once

#include <string>
#include <string_view>

#include "common/bytes.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {

/// Values of this size or more are stored out of line by default; see docs/guides/large-values.md.
inline constexpr std::size_t kLargeValueBytes = 8 * 1024;

/// The compression method of a large value's chunks. The letters are stored on disk and must never change.
enum class Compression : char { kNone = 'n', kLz4 = 'l', kZstd = 'z' };

/// Returns whether a column of this type can have values that are stored out of line.
inline bool may_be_large(Type type) {
    type = base_type(type);
    const TypeInfo& info = type_info(type.oid);
    if (info.physical != Physical::kBytes || info.storage == 'p') return false;
    // Values of length-limited varchar, bpchar and numeric never start like a ValueReference, so their limit can be
    // raised without a table rewrite.
    constexpr int kTypmodOffset = 4, kMaxCharacterBytes = 4;
    if (type.typmod >= 0 && (type.oid == type_oid::kVarchar || type.oid == type_oid::kBpchar))
        return type.typmod - kTypmodOffset >= int{kLargeValueBytes / kMaxCharacterBytes};
    return type.typmod < 0 || type.oid != type_oid::kNumeric;
}

/// A reference that is stored in a row in place of an out-of-line value. On-disk format, big endian:
///
///   reference = FF 00 'L' 'V' form(u8) compression(u8) number(u64) size(u64) top(20 bytes)
///
/// A user value for which matches() is true is itself stored out of line, however short it is. Matching bytes are
/// therefore always a reference inside a stored row, and always a user value anywhere else.
struct ValueReference {
    static constexpr std::string_view kMagic{"\xff\0LV", 4};
    static constexpr std::size_t kTopBytes = 20, kTopAt = 22, kBytes = kTopAt + kTopBytes;

    enum class Form : char {
        kChunks = 'c',    ///< consecutive ranges of the value's bytes
        kDocument = 'd',  ///< a jsonb value split into a tree of chunks
    };
    Form form = Form::kChunks;
    Compression compression = Compression::kNone;
    /// Identifies the value within its table, and appears in the keys of its chunks.
    std::uint64_t number = 0;
    std::uint64_t size = 0;  ///< uncompressed size of the value in bytes
    std::string top =
        {};  ///< for kDocument, identifies the root chunk; for kChunks, starts with characters()

    /// Returns the number of characters that the value has if it is UTF-8 text. REQUIRES: the form is kChunks.
    std::uint64_t characters() const { return load_big<std::uint64_t>(top.data()); }

    /// Returns whether the bytes have the length and the prefix of a reference.
    static bool matches(std::string_view bytes) {
        return bytes.size() == kBytes && bytes.starts_with(kMagic);
    }
    /// Decodes a stored reference. REQUIRES: matches(stored).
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

/// The OIDs of pg_column_compression() and of the internal function that the planner substitutes for it, which takes
/// the column's stored form as its argument.
inline constexpr Oid kColumnCompressionFunction = 2121, kStoredCompressionFunction = 15870;
/// The OIDs of the internal functions that the rule read_value_parts substitutes.
inline constexpr Oid kStoredByteLengthFunction = 15960, kStoredCharacterLengthFunction = 15961,
                     kStoredTextSubstringFunction = 15962, kStoredByteSubstringFunction = 15963,
                     kStoredSizeFunction = 15964;

}  // namespace aerolith
