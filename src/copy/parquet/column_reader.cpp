#include "copy/parquet/column_reader.h"

#include <zlib.h>

#include "common/stop_point.h"
#include "copy/parquet/encodings.h"
#include "types/number_loops.h"
#include "types/numeric/small_numeric.h"
#include "types/type_info.h"

namespace aerolith::parquet {
namespace {

/// A page is decoded as a whole, and a run of a few bytes can claim any number of entries.
constexpr std::int64_t kMaxPageEntries = 1 << 24;

Result<FileCompression> compression_of(std::int64_t number) {
    switch (number) {
        case codec::kNone:
            return FileCompression::kNone;
        case codec::kSnappy:
            return FileCompression::kSnappy;
        case codec::kGzip:
            return FileCompression::kGzip;
        case codec::kZstd:
            return FileCompression::kZstd;
        case codec::kLz4:
            return FileCompression::kLz4;
        default:
            return not_supported(
                       fmt::format("Parquet compression {}", number == codec::kLzo      ? "LZO"
                                                             : number == codec::kBrotli ? "Brotli"
                                                             : number == codec::kHadoopLz4
                                                                 ? "LZ4 with Hadoop's frames"
                                                                 : std::to_string(number)))
                .hint("Write the file with snappy, zstd, gzip or lz4_raw.");
    }
}

Result<std::size_t> size_in(const Thrift& field) {
    if (field.integer < 0 || field.integer > INT32_MAX)
        return corrupt("a page has an invalid size");
    return static_cast<std::size_t>(field.integer);
}

Result<std::size_t> count_in(const Thrift& field) {
    if (field.integer <= kMaxPageEntries) return size_in(field);
    return error(SqlState::kProgramLimitExceeded, "a Parquet page has more than {} values",
                 kMaxPageEntries)
        .hint("Write the file with smaller pages or row groups.");
}

Status decode_levels(std::string_view in, std::uint8_t max, std::size_t count,
                     std::vector<std::uint32_t>& out) {
    return max == 0 ? Status()
                    : decode_runs(in, static_cast<unsigned>(std::bit_width(max)), count, out);
}

/// Returns whether the levels begin with a run of `count` times `level`.
bool is_one_run(std::string_view in, std::uint8_t level, std::size_t count) {
    const Result<std::uint64_t> header = take_varint(in);
    return header.ok() && *header % 2 == 0 && *header / 2 >= count &&
           in.starts_with(static_cast<char>(level));
}

/// REQUIRES: `codes` is not empty.
bool are_below(std::span<const std::uint32_t> codes, std::size_t limit) {
    const auto [low, high] =
        range_of(std::span(reinterpret_cast<const std::int32_t*>(codes.data()), codes.size()));
    return low >= 0 && static_cast<std::size_t>(high) < limit;
}

Result<std::string_view> take_levels(std::string_view& in, std::uint8_t max, const Thrift& method) {
    if (max == 0) return std::string_view();
    if (method.integer != encoding::kRle) return not_supported("the Parquet encoding BIT_PACKED");
    return take_prefixed(in);
}

}  // namespace

Result<ColumnReader> ColumnReader::open(const Field& leaf, const Thrift& column,
                                        const Source& source) {
    if (!column[column_chunk::kPath].bytes.empty())
        return not_supported("a Parquet column in another file");
    const Thrift& metadata = column[column_chunk::kMetadata];
    ColumnReader reader(leaf, source);
    reader.compression_ = TRY(compression_of(metadata[chunk::kCodec].integer));
    reader.unread_entries_ = metadata[chunk::kValues].integer;
    // Some writers state a missing dictionary as offset 0.
    const std::int64_t dictionary = metadata[chunk::kDictionaryOffset].integer,
                       data = metadata[chunk::kDataOffset].integer;
    reader.offset_ =
        static_cast<std::uint64_t>(dictionary > 0 && dictionary < data ? dictionary : data);
    return reader;
}

Result<Thrift> ColumnReader::fetch_page(std::string& stored) {
    if (offset_ >= source_->size) return corrupt("a page is outside the file");
    const std::uint64_t left = source_->size - offset_;
    // The size of a header is not stored, and its statistics can be long.
    constexpr std::uint64_t kFirstGuess = 256, kMaxHeader = 16 << 20;
    for (std::uint64_t guess = kFirstGuess;; guess *= 16) {
        TRY(source_->read(offset_, std::min(guess, left), stored));
        std::string_view rest = stored;
        Result<Thrift> header = take_struct(rest);
        if (!header.ok() && guess < std::min(left, kMaxHeader)) continue;
        if (!header.ok()) return header;
        const std::size_t start = stored.size() - rest.size(),
                          size = TRY(size_in((*header)[page::kStoredBytes]));
        if (size > left - start) return corrupt("a page is outside the file");
        TRY(source_->read(offset_ + start, size, stored));
        offset_ += start + size;
        if (const Thrift& crc = (*header)[page::kCrc];
            crc.exists() && static_cast<std::uint32_t>(crc.integer) !=
                                crc32_z(0, reinterpret_cast<const Bytef*>(stored.data()), size))
            return corrupt(fmt::format("a page of field \"{}\" has a wrong checksum", leaf_->name));
        return header;  // its binary fields are no longer valid, and are not used
    }
}

Result<bool> ColumnReader::read_pages() {
    std::string stored;
    while (entry_ == entries_ && unread_entries_ > 0) {
        stop_point();
        const Thrift header = TRY(fetch_page(stored));
        TRY(decode_page(header, stored));
    }
    return entry_ < entries_;
}

Status ColumnReader::decode_page(const Thrift& header, std::string_view stored) {
    const std::int64_t type = header[page::kType].integer;
    if (type == page_type::kIndex) return {};
    const std::size_t size = TRY(size_in(header[page::kPlainBytes]));
    page_ = std::make_shared<PageMemory>();
    if (type == page_type::kDataV2) {
        // The levels precede the compressed part.
        const Thrift& data = header[page::kDataV2];
        const std::string_view repetitions =
            TRY(take_bytes(stored, TRY(size_in(data[data_page_v2::kRepetitionBytes]))));
        const std::string_view definitions =
            TRY(take_bytes(stored, TRY(size_in(data[data_page_v2::kDefinitionBytes]))));
        if (repetitions.size() + definitions.size() > size)
            return corrupt("a page has an invalid size");
        const Thrift& flag = data[data_page_v2::kIsCompressed];
        const bool is_compressed = !stored.empty() && (flag.integer || !flag.exists());
        TRY(decompress_block(is_compressed ? compression_ : FileCompression::kNone, stored,
                             size - repetitions.size() - definitions.size(), page_->bytes));
        return decode_entries(data[data_page_v2::kEncoding].integer, repetitions, definitions,
                              page_->bytes, TRY(count_in(data[data_page_v2::kValues])));
    }
    TRY(decompress_block(compression_, stored, size, page_->bytes));
    std::string_view rest = page_->bytes;
    if (type == page_type::kDictionary) {
        return decode_dictionary(rest,
                                 TRY(count_in(header[page::kDictionary][data_page::kValues])));
    }
    if (type != page_type::kData) return corrupt("a page has an unknown type");
    const Thrift& data = header[page::kData];
    const std::string_view repetitions =
        TRY(take_levels(rest, leaf_->repetition, data[data_page::kRepetitionEncoding]));
    const std::string_view definitions =
        TRY(take_levels(rest, leaf_->definition, data[data_page::kDefinitionEncoding]));
    return decode_entries(data[data_page::kEncoding].integer, repetitions, definitions, rest,
                          TRY(count_in(data[data_page::kValues])));
}

Status ColumnReader::decode_dictionary(std::string_view values, std::size_t count) {
    dictionary_page_ = page_;
    coded_.reset();
    if (has_integers_)
        return decode_integers(*leaf_, encoding::kPlain, values, count, integer_dictionary_);
    TRY(decode_values(*leaf_, encoding::kPlain, values, count, page_->arena, dictionary_));
    TRY(convert_stored(*leaf_, dictionary_, page_->arena));
    if (!is_vectorized_ || count >= kVectorSize ||
        physical_of_type(leaf_->type.oid) != Physical::kBytes)
        return {};
    Vector& entries = coded_.emplace(leaf_->type, count + 1);
    entries.keep_alive(page_);
    std::ranges::transform(dictionary_, entries.data<std::string_view>(),
                           &Datum::as<std::string_view>);
    entries.set_null(count);
    entries.seal_as_dictionary(count + 1);
    return {};
}

Status ColumnReader::decode_entries(std::int64_t method, std::string_view repetitions,
                                    std::string_view definitions, std::string_view values,
                                    std::size_t count) {
    entries_ = entry_ = value_ = 0;
    TRY(decode_levels(repetitions, leaf_->repetition, count, repetitions_));
    definitions_.clear();
    if (leaf_->definition > 0 && !is_one_run(definitions, leaf_->definition, count))
        TRY(decode_levels(definitions, leaf_->definition, count, definitions_));
    const std::size_t present =
        definitions_.empty()
            ? count
            : static_cast<std::size_t>(std::ranges::count(definitions_, leaf_->definition));
    if (present == count) definitions_.clear();
    codes_.clear();
    if (method == encoding::kPlainDictionary || method == encoding::kRleDictionary) {
        if (present > 0) {
            const unsigned bits = static_cast<std::uint8_t>(TRY(take_bytes(values, 1))[0]);
            TRY(decode_runs(values, bits, present, codes_));
            if (!are_below(codes_, dictionary_.size() + integer_dictionary_.size()))
                return corrupt("a value is not in its dictionary");
            page_ = dictionary_page_;
        }
    } else if (has_integers_) {
        TRY(decode_integers(*leaf_, method, values, present, integers_));
    } else {
        TRY(decode_values(*leaf_, method, values, present, page_->arena, values_));
        TRY(convert_stored(*leaf_, values_, page_->arena));
    }
    entries_ = count;
    unread_entries_ -= static_cast<std::int64_t>(count);
    return {};
}

void ColumnReader::read_as_vectors() {
    is_vectorized_ = true;
    has_integers_ = has_integer_form(*leaf_);
}

Status ColumnReader::need_entry() {
    if (TRY(has_entry())) return {};
    return corrupt(fmt::format("field \"{}\" has too few values", leaf_->name));
}

void ColumnReader::take_positions(std::size_t from, std::size_t to, auto set, auto set_null) {
    const std::uint32_t* const codes = codes_.data();
    std::size_t value = value_;
    if (definitions_.empty() && codes_.empty())
        for (std::size_t row = from; row < to; ++row) set(row, value++);
    else if (definitions_.empty())
        for (std::size_t row = from; row < to; ++row) set(row, codes[value++]);
    else
        for (std::size_t row = from; row < to; ++row) {
            if (definitions_[entry_ + row - from] != leaf_->definition)
                set_null(row);
            else
                set(row, codes_.empty() ? value++ : codes[value++]);
        }
    entry_ += to - from;
    value_ = value;
}

void ColumnReader::copy_page_rows(std::size_t from, std::size_t to, Vector& out,
                                  std::int64_t* decimals) {
    const auto copy = [&]<class T>(T* data, auto value_at) {
        take_positions(
            from, to, [=](std::size_t row, std::size_t at) { data[row] = value_at(at); },
            [&](std::size_t row) { data[row] = T(), out.set_null(row); });
    };
    const std::int64_t* const integers = (codes_.empty() ? integers_ : integer_dictionary_).data();
    const Datum* const values = (codes_.empty() ? values_ : dictionary_).data();
    if (decimals) return copy(decimals, [=](std::size_t at) { return integers[at]; });
    if (out.physical() == Physical::kBytes) out.keep_alive(page_);
    dispatch_physical(out.physical(), [&]<class T>() {
        if constexpr (std::is_arithmetic_v<T>)
            copy(out.data<T>(), [=](std::size_t at) {
                return load_little<T>(reinterpret_cast<const char*>(integers + at));
            });
        else
            copy(out.data<T>(), [=](std::size_t at) { return values[at].as<T>(); });
    });
}

Result<Vector> ColumnReader::take_rows(std::size_t count, Type type) {
    TRY(need_entry());
    if (coded_ && !codes_.empty() && count <= entries_ - entry_) {
        auto codes = std::make_shared<Selection>(count);
        take_positions(
            0, count,
            [to = codes->data()](std::size_t row, std::size_t code) {
                to[row] = static_cast<std::uint32_t>(code);
            },
            [&](std::size_t row) {
                (*codes)[row] = static_cast<std::uint32_t>(dictionary_.size());
            });
        Vector values = coded_->slice(codes);
        values.set_type(type);
        return values;
    }
    Vector out(type, count);
    std::int64_t* const decimals = has_integers_ && out.physical() == Physical::kBytes
                                       ? out.make_decimals(count, {})
                                       : nullptr;
    for (std::size_t row = 0; row < count;) {
        TRY(need_entry());
        const std::size_t end = std::min(count, row + (entries_ - entry_));
        copy_page_rows(std::exchange(row, end), end, out, decimals);
    }
    if (!decimals) return out;
    const auto [low, high] = range_of(std::span<const std::int64_t>(decimals, count));
    out.make_decimals(count, {leaf_->scale, std::max(magnitude_bits(low), magnitude_bits(high))});
    return out;
}

}  // namespace aerolith::parquet
