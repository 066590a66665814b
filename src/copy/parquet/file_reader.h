#pragma once

#include <deque>

#include "copy/copy_column.h"
#include "copy/parquet/field_reader.h"
#include "executor/parallel/worker_group.h"
#include "functions/function.h"

namespace aerolith::parquet {

/// A condition that every wanted row meets: the column compares as `kind` with at least one of `values`. None of them is
/// NULL. Strings compare by their bytes.
struct ColumnBound {
    std::string column;
    OperatorSpec::Kind kind = OperatorSpec::Kind::kEqual;
    std::vector<Value> values;

    /// Returns false if no value from `min` to `max`, which have the type `type`, meets the condition. A null pointer means
    /// that the end is unknown.
    bool admits(Oid type, const Datum* min, const Datum* max) const;
};

/// Returns the elements of an array that are not NULL, and none if it is NULL.
std::vector<Value> non_null_elements(const Value& list);
/// Decodes the comparisons among the arguments of a ForeignCall.
std::vector<ColumnBound> read_column_bounds(std::span<const Value> arguments);

/// Reads some top-level fields of a Parquet file. Not thread-safe.
class FileReader {
  public:
    /// Reads the footer. Fails with 22P04 if the file is not valid, and with 0A000 if it is encrypted.
    static Result<std::unique_ptr<FileReader>> open(Source source);

    const std::vector<Field>& fields() const { return root_.children; }
    /// Chooses the columns of the following chunks, by name. Row groups whose statistics contradict one of `bounds` are
    /// skipped. Fails with 42703 if the file lacks a column. `format` must outlive the reader.
    Status select(std::vector<CopyColumn> columns, std::span<const ColumnBound> bounds,
                  const FormatSettings& format);
    /// Lets `workers` decode different columns and row groups at the same time. Source::read must then be thread-safe.
    void set_worker_group(WorkerGroup workers) { workers_ = workers; }
    /// Returns the next rows. An empty chunk marks the end.
    Result<Chunk> next();

  private:
    /// A row group that is being read.
    struct OpenGroup {
        std::vector<FieldReader> readers;
        std::size_t rows_left = 0;  // that are not in `decoded` yet
        std::size_t chunk_rows = 0;
        std::size_t chunk_bytes = 0;  // an estimate
        std::deque<Chunk> decoded;
    };

    explicit FileReader(Source source) : source_(std::move(source)) {}
    Result<const Field*> find_field(std::string_view name) const;
    bool may_match(const Thrift& group, const Field& field, const ColumnBound& bound) const;
    Result<OpenGroup> open_group(const Thrift& group) const;
    /// Decodes the next chunks. REQUIRES: no chunk is waiting.
    Status decode_chunks();
    Status decode_column(OpenGroup& group, std::size_t column) const;

    const Source source_;
    std::string footer_;
    Thrift metadata_;  // points into footer_
    Field root_;
    std::vector<CopyColumn> columns_;
    std::vector<const Field*> selected_;  // for each of columns_
    const FormatSettings* format_ = nullptr;
    std::vector<const Thrift*> groups_;  // those still to be read, the next one last
    std::deque<OpenGroup> open_;
    WorkerGroup workers_;
    /// The number of chunks to decode together grows from 1, because a query may need only the first rows.
    std::size_t batch_chunks_ = 1;
};

}  // namespace aerolith::parquet
