#include "copy/parquet/column_reader.h"

#include <zlib.h>

#include "common/stop_point.h"
#include "copy/parquet/encodings.h"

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
        dictionary_page_ = page_;
        const std::size_t count = TRY(count_in(header[page::kDictionary][data_page::kValues]));
        TRY(decode_values(*leaf_, encoding::kPlain, rest, count, page_->arena, dictionary_));
        return convert_stored(*leaf_, dictionary_, page_->arena);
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

Status ColumnReader::decode_entries(std::int64_t method, std::string_view repetitions,
                                    std::string_view definitions, std::string_view values,
                                    std::size_t count) {
    entries_ = entry_ = value_ = 0;
    TRY(decode_levels(repetitions, leaf_->repetition, count, repetitions_));
    TRY(decode_levels(definitions, leaf_->definition, count, definitions_));
    const std::size_t present =
        definitions_.empty()
            ? count
            : static_cast<std::size_t>(std::ranges::count(definitions_, leaf_->definition));
    if (method != encoding::kPlainDictionary && method != encoding::kRleDictionary) {
        TRY(decode_values(*leaf_, method, values, present, page_->arena, values_));
        TRY(convert_stored(*leaf_, values_, page_->arena));
    } else if (present > 0) {
        const unsigned bits = static_cast<std::uint8_t>(TRY(take_bytes(values, 1))[0]);
        std::vector<std::uint32_t> codes;
        TRY(decode_runs(values, bits, present, codes));
        if (std::ranges::max(codes) >= dictionary_.size())
            return corrupt("a value is not in its dictionary");
        values_.resize(present);
        std::ranges::transform(codes, values_.begin(),
                               [&](std::uint32_t code) { return dictionary_[code]; });
        page_ = dictionary_page_;
    }
    entries_ = count;
    unread_entries_ -= static_cast<std::int64_t>(count);
    return {};
}

Status ColumnReader::take_rows(std::size_t count, Vector& out) {
    for (std::size_t row = 0; row < count;) {
        if (!TRY(has_entry()))
            return corrupt(fmt::format("field \"{}\" has too few values", leaf_->name));
        if (out.physical() == Physical::kBytes) out.keep_alive(page_);
        const std::size_t end = std::min(count, row + (entries_ - entry_));
        dispatch_physical(out.physical(), [&]<class T>() {
            for (T* const data = out.data<T>(); row < end; ++row) {
                const Datum* const value = take();
                data[row] = value ? value->as<T>() : T();
                if (!value) out.set_null(row);
            }
        });
    }
    return {};
}

}  // namespace aerolith::parquet
