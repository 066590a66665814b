#pragma once

#include <cstdint>
#include <string_view>

// The constants of Parquet's metadata, from parquet.thrift of apache/parquet-format. Each namespace has the field
// numbers of one struct, or the values of one enum.
namespace aerolith::parquet {

inline constexpr std::string_view kMagic = "PAR1";

enum class Storage : std::uint8_t {
    kBoolean,
    kInt32,
    kInt64,
    kInt96,
    kFloat,
    kDouble,
    kByteArray,
    kFixedBytes
};

// clang-format off
namespace repetition { enum : std::uint8_t { kRequired, kOptional, kRepeated }; }
namespace page_type { enum : std::uint8_t { kData, kIndex, kDictionary, kDataV2 }; }
namespace codec { enum : std::uint8_t { kNone, kSnappy, kGzip, kLzo, kBrotli, kHadoopLz4, kZstd, kLz4 }; }
namespace encoding { enum : std::uint8_t { kPlain, kPlainDictionary = 2, kRle, kBitPacked, kDeltaInteger, kDeltaLength,
                                           kDeltaBytes, kRleDictionary, kByteStreamSplit }; }
namespace converted { enum : std::uint8_t { kUtf8, kMap, kMapKeyValue, kList, kEnum, kDecimal, kDate, kTimeMillis,
                                            kTimeMicros, kTimestampMillis, kTimestampMicros, kUint8, kUint16, kUint32,
                                            kUint64, kInt8, kInt16, kInt32, kInt64, kJson, kBson, kInterval }; }
/// The alternatives of the union LogicalType. kNone and kInterval exist only as converted types.
namespace logical { enum Kind : std::uint8_t { kNone, kString, kMap, kList, kEnum, kDecimal, kDate, kTime, kTimestamp,
                                               kInterval, kInteger, kNull, kJson, kBson, kUuid, kFloat16 }; }
namespace decimal_type { enum : std::uint8_t { kScale = 1, kPrecision }; }
namespace time_type { enum : std::uint8_t { kIsUtc = 1, kUnit }; }
namespace time_unit { enum : std::uint8_t { kMillis = 1, kMicros, kNanos }; }
namespace integer_type { enum : std::uint8_t { kBits = 1, kIsSigned }; }

namespace file { enum : std::uint8_t { kVersion = 1, kSchema, kRows, kRowGroups, kCreatedBy = 6, kColumnOrders,
                                       kEncryption }; }
namespace column_order { enum : std::uint8_t { kOfType = 1 }; }
namespace element { enum : std::uint8_t { kType = 1, kWidth, kRepetition, kName, kChildren, kConverted, kScale,
                                          kPrecision, kLogical = 10 }; }
namespace row_group { enum : std::uint8_t { kColumns = 1, kBytes, kRows }; }
namespace column_chunk { enum : std::uint8_t { kPath = 1, kOffset, kMetadata }; }
namespace chunk { enum : std::uint8_t { kType = 1, kEncodings, kPath, kCodec, kValues, kPlainBytes, kStoredBytes,
                                        kDataOffset = 9, kDictionaryOffset = 11, kStatistics }; }
namespace statistics { enum : std::uint8_t { kNulls = 3, kMax = 5, kMin }; }
namespace page { enum : std::uint8_t { kType = 1, kPlainBytes, kStoredBytes, kCrc, kData, kDictionary = 7, kDataV2 }; }
/// DictionaryPageHeader begins with the same two fields.
namespace data_page { enum : std::uint8_t { kValues = 1, kEncoding, kDefinitionEncoding, kRepetitionEncoding }; }
namespace data_page_v2 { enum : std::uint8_t { kValues = 1, kEncoding = 4, kDefinitionBytes, kRepetitionBytes,
                                               kIsCompressed }; }
// clang-format on

}  // namespace aerolith::parquet
