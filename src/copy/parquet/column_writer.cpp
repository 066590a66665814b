#include "copy/parquet/column_writer.h"

#include <zlib.h>

#include <cmath>

#include "common/bytes.h"
#include "copy/parquet/encodings.h"
#include "functions/json/to_json.h"
#include "types/array/array.h"
#include "types/datetime/calendar.h"
#include "types/numeric/numeric.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith::parquet {
namespace {

constexpr std::size_t kPageBytes = 1 << 20, kPageEntries = 20'000, kMaxBoundBytes = 256;

struct Counterpart {
    Oid type;
    Storage storage;
    logical::Kind annotation = logical::kNone;
    std::size_t width = 0;
};

/// JSON within a composite value would be ambiguous in JSON: its null and its arrays look like those of SQL.
bool contains_json(Oid type) {
    const TypeInfo& info = type_info(base_type({type}).oid);
    if (info.is_array()) return contains_json(info.element);
    if (info.kind != 'c') return info.oid == type_oid::kJson || info.oid == type_oid::kJsonb;
    return std::ranges::any_of(row_type_fields(info), [](const RowTypeField& field) {
        return contains_json(field.type.oid);
    });
}

Counterpart counterpart_of(Type type) {
    using enum Storage;
    using namespace type_oid;
    constexpr Counterpart kExact[] = {{kBool, kBoolean},
                                      {kInt2, kInt32, logical::kInteger},
                                      {kInt4, kInt32},
                                      {kInt8, kInt64},
                                      {kFloat4, kFloat},
                                      {kFloat8, kDouble},
                                      {kDate, kInt32, logical::kDate},
                                      {kTime, kInt64, logical::kTime},
                                      {kTimestamp, kInt64, logical::kTimestamp},
                                      {kTimestamptz, kInt64, logical::kTimestamp},
                                      {kUuid, kFixedBytes, logical::kUuid, 16},
                                      {kBytea, kByteArray},
                                      {kJson, kByteArray, logical::kJson},
                                      {kJsonb, kByteArray, logical::kJson}};
    if (const auto* found = std::ranges::find(kExact, type.oid, &Counterpart::type);
        found != std::end(kExact))
        return *found;
    // Some readers reject a whole file that has a decimal of more than 38 digits.
    if (type.oid == kNumeric && type.typmod >= 0)
        if (const NumericModifier form(type.typmod);
            form.precision <= 38 && form.scale >= 0 && form.scale <= form.precision)
            return {type.oid,
                    form.precision <= 9    ? kInt32
                    : form.precision <= 18 ? kInt64
                                           : kFixedBytes,
                    logical::kDecimal, form.precision <= 18 ? 0u : 16u};
    return {type.oid, kByteArray,
            has_parts(type.oid) && !contains_json(type.oid) ? logical::kJson : logical::kString};
}

/// Adds the converted type, for older readers, and the logical type.
void annotate(logical::Kind kind, Type type, ThriftStruct& node) {
    ThriftStruct details;
    if (kind == logical::kDecimal) {
        const NumericModifier form(type.typmod);
        node.i32(element::kConverted, converted::kDecimal)
            .i32(element::kScale, form.scale)
            .i32(element::kPrecision, form.precision);
        details.i32(decimal_type::kScale, form.scale).i32(decimal_type::kPrecision, form.precision);
    } else if (kind == logical::kTime || kind == logical::kTimestamp) {
        const bool is_utc = type.oid == type_oid::kTimestamptz;
        if (is_utc) node.i32(element::kConverted, converted::kTimestampMicros);
        details.boolean(time_type::kIsUtc, is_utc)
            .child(time_type::kUnit, ThriftStruct().child(time_unit::kMicros, {}));
    } else if (kind == logical::kInteger) {
        node.i32(element::kConverted, converted::kInt16);
        details.i8(integer_type::kBits, 16).boolean(integer_type::kIsSigned, true);
    }
    constexpr std::pair<logical::Kind, int> kPlain[] = {{logical::kString, converted::kUtf8},
                                                        {logical::kJson, converted::kJson},
                                                        {logical::kDate, converted::kDate},
                                                        {logical::kList, converted::kList}};
    for (const auto& [each, number] : kPlain)
        if (each == kind) node.i32(element::kConverted, number);
    if (kind != logical::kNone) node.child(element::kLogical, ThriftStruct().child(kind, details));
}

Status append_decimal(std::string_view bytes, Type type, Storage storage, std::string& out) {
    std::optional<WideNumeric> value = WideNumeric::decode(bytes);
    if (!value || value->scale != NumericModifier(type.typmod).scale) {
        std::string fitted;
        encode_numeric(TRY(fit_numeric(decode_numeric(bytes), type.typmod)), fitted);
        value = WideNumeric::decode(fitted);
    }
    if (!value)
        return Error(SqlState::kNumericValueOutOfRange, "a Parquet decimal cannot be NaN")
            .hint("Cast the column to text or to double precision.");
    const auto unscaled = static_cast<UInt128>(value->value);
    const auto low = static_cast<std::uint64_t>(unscaled);
    if (storage == Storage::kFixedBytes)
        out += with_big_endian("", static_cast<std::uint64_t>(unscaled >> 64), low);
    else if (storage == Storage::kInt64)
        append_little(out, low);
    else
        append_little(out, static_cast<std::uint32_t>(low));
    return {};
}

/// Infinities are written as DuckDB writes them.
template <class Integer>
Status append_since_unix_epoch(Integer value, std::int64_t epoch, std::string& out) {
    constexpr Integer kMax = std::numeric_limits<Integer>::max();
    if (value >= kMax || value < -kMax)
        value = value > 0 ? kMax : -kMax;
    else if (value >= kMax - epoch)
        return Error(SqlState::kDatetimeFieldOverflow, "timestamp out of range for Parquet");
    else
        value += static_cast<Integer>(epoch);
    append_little(out, value);
    return {};
}

int codec_of(FileCompression compression) {
    constexpr int kCodecs[] = {codec::kNone, codec::kGzip, codec::kZstd, codec::kSnappy,
                               codec::kLz4};
    return kCodecs[static_cast<int>(compression)];
}

}  // namespace

ColumnWriter::ColumnWriter(const CopyColumn& column, FileCompression compression,
                           const FormatSettings& format)
    : name_(column.name),
      compression_(compression),
      format_(format),
      type_(base_type(column.type)) {
    if (const TypeInfo& info = type_info(type_.oid);
        info.is_array() && type_info(info.element).array == info.oid) {
        is_list_ = true;
        type_ = base_type({info.element, type_.typmod});
    }
    info_ = &type_info(type_.oid);
    const Counterpart stored = counterpart_of(type_);
    storage_ = stored.storage;
    annotation_ = stored.annotation;
    width_ = stored.width;
}

void ColumnWriter::describe(std::vector<ThriftStruct>& schema) const {
    const auto add_group = [&](int occurs, std::string_view name) -> ThriftStruct& {
        return schema.emplace_back()
            .i32(element::kRepetition, occurs)
            .binary(element::kName, name)
            .i32(element::kChildren, 1);
    };
    if (is_list_) {
        annotate(logical::kList, type_, add_group(repetition::kOptional, name_));
        add_group(repetition::kRepeated, "list");
    }
    ThriftStruct& leaf = schema.emplace_back().i32(element::kType, static_cast<int>(storage_));
    if (width_ > 0) leaf.i32(element::kWidth, static_cast<std::int64_t>(width_));
    leaf.i32(element::kRepetition, repetition::kOptional)
        .binary(element::kName, is_list_ ? "element" : name_);
    annotate(annotation_, type_, leaf);
}

void ColumnWriter::add_levels(int repetition, int definition) {
    if (is_list_) repetitions_.push_back(static_cast<std::uint8_t>(repetition));
    definitions_.push_back(static_cast<std::uint8_t>(definition));
    nulls_ += definition < (is_list_ ? 3 : 1);
}

// The definition levels of a list are 0 for NULL, 1 if it is empty, 2 for a NULL element and 3 for any other.
Status ColumnWriter::add(const Vector& values, std::size_t row) {
    if (values_.size() >= kPageBytes || definitions_.size() >= kPageEntries) TRY(finish_page());
    if (!is_list_ || values.is_null(row)) {
        add_levels(0, !values.is_null(row));
        return values.is_null(row) ? Status() : add_value(values.at(row));
    }
    const ArrayView array(values.at(row).as<std::string_view>());
    if (array.dimension_count() > 1)
        return not_supported("an array of several dimensions in Parquet")
            .hint("Convert the column with to_jsonb(), or cast it to text.");
    if (array.size() == 0) add_levels(0, 1);
    int repetition = 0;
    for (auto element = array.elements(); element.next(); repetition = 1) {
        add_levels(repetition, element.is_null() ? 2 : 3);
        if (!element.is_null()) TRY(add_value(element.datum()));
    }
    return {};
}

Status ColumnWriter::add_value(Datum value) {
    const std::size_t start = values_.size();
    if (storage_ == Storage::kByteArray) append_little<std::uint32_t>(values_, 0);
    TRY(append_plain(value, values_));
    if (storage_ == Storage::kByteArray) {
        const std::size_t size = values_.size() - start - sizeof(std::uint32_t);
        store_little(values_.data() + start, static_cast<std::uint32_t>(size));
        // The text of other types does not sort as their values do.
        has_bounds_ &= size <= kMaxBoundBytes &&
                       (type_.oid == type_oid::kText || type_.oid == type_oid::kVarchar);
    }
    if (storage_ == Storage::kFloat) has_bounds_ &= !std::isnan(value.as<float>());
    if (storage_ == Storage::kDouble) has_bounds_ &= !std::isnan(value.as<double>());
    if (!has_bounds_) return {};
    if (min_.is_null() || info_->compare(value, min_.datum()) < 0)
        min_ = Value::from(type_, info_->physical, value);
    if (max_.is_null() || info_->compare(value, max_.datum()) > 0)
        max_ = Value::from(type_, info_->physical, value);
    return {};
}

Status ColumnWriter::append_plain(Datum value, std::string& out) const {
    if (annotation_ == logical::kDecimal)
        return append_decimal(value.as<std::string_view>(), type_, storage_, out);
    if (annotation_ == logical::kDate)
        return append_since_unix_epoch(value.as<std::int32_t>(), kUnixEpochDays, out);
    if (annotation_ == logical::kTimestamp)
        return append_since_unix_epoch(value.as<std::int64_t>(), kUnixEpochMicros, out);
    if (annotation_ == logical::kJson && has_parts(type_.oid))
        return json_text_of(format_, Vector::constant(Value::from(type_, info_->physical, value)),
                            0, out);
    if (annotation_ == logical::kString || annotation_ == logical::kJson)
        info_->print(value, format_, out);
    else if (type_.oid == type_oid::kBytea)
        out += value.as<std::string_view>();
    else if (type_.oid == type_oid::kInt2)
        append_little<std::int32_t>(out, value.as<std::int16_t>());
    else
        dispatch_physical(info_->physical, [&]<class T>() { append_little(out, value.as<T>()); });
    return {};
}

Status ColumnWriter::finish_page() {
    if (definitions_.empty()) return {};
    std::string plain, stored;
    if (is_list_) append_levels(repetitions_, plain);
    append_levels(definitions_, plain);
    if (storage_ != Storage::kBoolean) plain += values_;
    for (std::size_t i = 0; storage_ == Storage::kBoolean && i < values_.size(); ++i) {
        if (i % 8 == 0) plain += '\0';
        plain.back() = static_cast<char>(plain.back() | values_[i] << i % 8);
    }
    constexpr std::size_t kMaxPageBytes = 1536 << 20;  // sizes have 31 bits, also after compression
    if (plain.size() > kMaxPageBytes)
        return Error(SqlState::kProgramLimitExceeded, "a value is too large for a Parquet page");
    TRY(compress_block(compression_, plain, stored));
    const auto crc = static_cast<std::int32_t>(
        crc32_z(0, reinterpret_cast<const Bytef*>(stored.data()), stored.size()));
    const std::size_t start = pages_.size();
    ThriftStruct()
        .i32(page::kType, page_type::kData)
        .i32(page::kPlainBytes, std::ssize(plain))
        .i32(page::kStoredBytes, std::ssize(stored))
        .i32(page::kCrc, crc)
        .child(page::kData, ThriftStruct()
                                .i32(data_page::kValues, std::ssize(definitions_))
                                .i32(data_page::kEncoding, encoding::kPlain)
                                .i32(data_page::kDefinitionEncoding, encoding::kRle)
                                .i32(data_page::kRepetitionEncoding, encoding::kRle))
        .append_to(pages_);
    plain_bytes_ += static_cast<std::int64_t>(pages_.size() - start + plain.size());
    pages_ += stored;
    entries_ += std::ssize(definitions_);
    repetitions_.clear();
    definitions_.clear();
    values_.clear();
    return {};
}

ThriftStruct ColumnWriter::chunk_statistics() const {
    ThriftStruct result;
    result.i64(statistics::kNulls, nulls_);
    std::string min, max;
    if (!has_bounds_ || min_.is_null() || !append_plain(min_.datum(), min).ok() ||
        !append_plain(max_.datum(), max).ok())
        return result;
    // The format orders -0 before +0, which are equal in SQL. The sign is the last bit.
    const auto set_sign_of_zero = [](std::string& bytes, char sign) {
        if (bytes.find_first_not_of('\0') >= bytes.size() - 1 && (bytes.back() & 0x7F) == 0)
            bytes.back() = sign;
    };
    if (storage_ == Storage::kFloat || storage_ == Storage::kDouble) {
        set_sign_of_zero(min, '\x80');
        set_sign_of_zero(max, '\0');
    }
    return result.binary(statistics::kMax, max).binary(statistics::kMin, min);
}

ThriftStruct ColumnWriter::take_chunk(std::uint64_t offset, std::string& out) {
    constexpr int kEncodings[] = {encoding::kPlain, encoding::kRle};
    std::vector path{name_};
    if (is_list_) path.insert(path.end(), {"list", "element"});
    ThriftStruct metadata;
    metadata.i32(chunk::kType, static_cast<int>(storage_))
        .i32_list(chunk::kEncodings, kEncodings)
        .binary_list(chunk::kPath, path)
        .i32(chunk::kCodec, codec_of(compression_))
        .i64(chunk::kValues, entries_)
        .i64(chunk::kPlainBytes, plain_bytes_)
        .i64(chunk::kStoredBytes, std::ssize(pages_))
        .i64(chunk::kDataOffset, static_cast<std::int64_t>(offset))
        .child(chunk::kStatistics, chunk_statistics());
    out = std::exchange(pages_, {});
    entries_ = nulls_ = plain_bytes_ = 0;
    min_ = max_ = Value();
    has_bounds_ = true;
    return ThriftStruct().i64(column_chunk::kOffset, 0).child(column_chunk::kMetadata, metadata);
}

}  // namespace aerolith::parquet
