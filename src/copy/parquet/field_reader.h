#pragma once

#include "copy/parquet/column_reader.h"
#include "types/json/jsonb.h"
#include "types/type_info.h"

namespace aerolith::parquet {

/// Returns whether the values of `leaf` are values of `type` without any conversion.
bool is_read_unchanged(const Field& leaf, Type type);

/// Fails with 42703 if a composite type within `type` has an attribute that the corresponding struct of `field` lacks.
Status check_attributes(const Field& field, Type type);

/// Reads a top-level field of one row group as values of a SQL type. A scalar of another type is converted through its
/// text, and a group as by jsonb_populate_record(). Does not check the constraints of domains. Nested values are assembled
/// as in Melnik et al., "Dremel: Interactive Analysis of Web-Scale Datasets", VLDB 2010.
class FieldReader {
  public:
    /// `columns` has a reader for each column of `field`. `field` and `format` must outlive the reader.
    FieldReader(const Field& field, std::vector<ColumnReader> columns, Type type,
                const FormatSettings& format);

    /// Returns the values of the next `count` rows. REQUIRES: 0 < count <= kVectorSize.
    Result<Vector> read(std::size_t count);
    /// Returns whether read() converts nothing, and may therefore run on any thread.
    bool is_plain() const { return !field_.is_repeated && is_read_unchanged(field_, type_); }
    /// Fails if a column has values beyond the rows that have been read.
    Status finish();

  private:
    /// Returns the first column of `field`, at an entry.
    Result<ColumnReader*> column_of(const Field& field);
    /// Returns whether `field` has a value here. Otherwise consumes its entries.
    Result<bool> is_present(const Field& field);
    /// Calls `each` for each occurrence of `repeated`. `each` must consume it.
    Status for_each_occurrence(const Field& repeated, const std::function<Status()>& each);
    Result<Value> read_scalar(const Field& leaf, Type type);
    Result<Value> read_array(const Field& repeated, const Field& element);
    Result<JsonTree> read_json(const Field& field);
    /// Like read_json(), for one occurrence of a field that is present.
    Result<JsonTree> read_occurrence(const Field& field);
    Result<Value> read_value();

    const Field& field_;
    std::vector<ColumnReader> columns_;
    const Type type_;
    const FormatSettings& format_;
    const FormatSettings exact_format_;
};

}  // namespace aerolith::parquet
