// The Parquet format of COPY. The folder parquet/ implements the file format.
#include "common/bytes.h"
#include "copy/file_format.h"
#include "copy/parquet/column_writer.h"
#include "copy/parquet/file_reader.h"
#include "runtime/temp_space.h"
#include "types/oid/object_names.h"

namespace aerolith {
namespace {

/// Stores the stream in a temporary file first, because the metadata comes last.
class ParquetCopyReader final : public CopyReader {
  public:
    using CopyReader::CopyReader;

    Status next(Chunk& out) override {
        if (!file_) TRY(open());
        out = TRY(file_->next());
        return {};
    }

  private:
    Result<bool> read_row(Chunk&, std::size_t) override { UNREACHABLE(); }

    Status open() {
        ASSERT(temp_space_);
        const std::shared_ptr<TempFile> stored = TRY(temp_space_->create());
        constexpr std::size_t kWriteBytes = 256 << 10;
        for (bool has_more = true; has_more; consume(buffered().size())) {
            has_more = TRY(fill(kWriteBytes));
            TRY(stored->append(buffered()));
        }
        const auto read = [stored](std::uint64_t offset, std::size_t count, std::string& out) {
            return stored->read(offset, count, out);
        };
        file_ = TRY(parquet::FileReader::open({stored->bytes(), read}));
        return file_->select(columns_, {}, format_);
    }

    std::unique_ptr<parquet::FileReader> file_;
};

/// Collects a row group in memory, and appends it with the row that completes it.
class ParquetCopyEncoder final : public CopyEncoder {
  public:
    ParquetCopyEncoder(const CopyOptions& options, const std::vector<CopyColumn>& columns,
                       const FormatSettings& format)
        : CopyEncoder(options, columns, format), exact_format_(parquet::exact_format(format)) {
        for (const CopyColumn& column : columns)
            writers_.emplace_back(column, options.compression.value_or(FileCompression::kZstd),
                                  exact_format_);
        if (ObjectNames* names = ObjectNames::of(format))
            ObjectNames::attach(exact_format_, *names);
    }
    ~ParquetCopyEncoder() override { ObjectNames::detach(exact_format_); }

    Status add_header() override {
        std::set<std::string_view> names;
        for (const CopyColumn& column : columns_)
            if (!names.insert(column.name).second)
                return error(SqlState::kDuplicateColumn, "column \"{}\" specified more than once",
                             column.name)
                    .hint(
                        "The columns of a Parquet file need different names. Rename them with AS.");
        if (names.empty()) return not_supported("a Parquet file without columns");
        append(parquet::kMagic);
        return {};
    }
    Status add(std::size_t row, bool) override {
        constexpr std::size_t kGroupBytes = 32 << 20;
        constexpr std::int64_t kGroupRows = 122'880;
        std::size_t bytes = 0;
        for (std::size_t i = 0; i < writers_.size(); ++i) {
            if (Status added = writers_[i].add(chunk_->columns[i], row); !added.ok())
                return added.take_error().context(
                    fmt::format("Parquet column \"{}\"", columns_[i].name));
            bytes += writers_[i].buffered_bytes();
        }
        return ++group_rows_ == kGroupRows || bytes >= kGroupBytes ? append_group() : Status();
    }
    Status add_trailer(bool) override {
        using namespace parquet;
        if (group_rows_ > 0) TRY(append_group());
        std::vector<ThriftStruct> schema(1);
        schema[0].binary(element::kName, "schema").i32(element::kChildren, std::ssize(writers_));
        for (const ColumnWriter& writer : writers_) writer.describe(schema);
        const std::vector orders(writers_.size(), ThriftStruct().child(column_order::kOfType, {}));
        std::string footer;
        ThriftStruct()
            .i32(file::kVersion, 1)
            .children(file::kSchema, schema)
            .i64(file::kRows, rows_)
            .children(file::kRowGroups, groups_)
            .binary(file::kCreatedBy, "AerolithDB")
            .children(file::kColumnOrders, orders)
            .append_to(footer);
        append_little(footer, static_cast<std::uint32_t>(footer.size()));
        append(footer += kMagic);
        return {};
    }

  private:
    void append(std::string_view bytes) {
        out_ += bytes;
        offset_ += bytes.size();
    }
    Status append_group() {
        using namespace parquet;
        std::vector<ThriftStruct> chunks;
        std::int64_t plain_bytes = 0;
        for (ColumnWriter& writer : writers_) {
            TRY(writer.finish_page());
            plain_bytes += writer.plain_bytes();
            chunks.push_back(writer.take_chunk(offset_, value_));
            append(value_);
        }
        groups_.emplace_back()
            .children(row_group::kColumns, chunks)
            .i64(row_group::kBytes, plain_bytes)
            .i64(row_group::kRows, group_rows_);
        rows_ += std::exchange(group_rows_, 0);
        return {};
    }

    const FormatSettings exact_format_;
    std::vector<parquet::ColumnWriter> writers_;
    std::vector<parquet::ThriftStruct> groups_;
    std::uint64_t offset_ = 0;
    std::int64_t rows_ = 0, group_rows_ = 0;
};

}  // namespace

const FileFormat kParquetFormat{.name = "parquet",
                                .is_binary = true,
                                .is_columnar = true,
                                .make_reader = make_format_part<ParquetCopyReader>,
                                .make_encoder = make_format_part<ParquetCopyEncoder>};

}  // namespace aerolith
