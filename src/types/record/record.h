#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "types/value.h"
#include "types/vector.h"

namespace aerolith {

/// A row value: its fields with their names and types, readable without a catalog. Bytes: the
/// number of fields, then for each its type, name and value.
struct RecordField {
    std::string_view name;
    Oid type = kInvalidOid;
    bool is_null = true;
    Datum value;
};

/// The names are those that the fields had when the value was made.
std::vector<RecordField> read_record(std::string_view bytes);
/// If `type` is a composite type or a domain over one, the fields have the type's present names.
std::vector<RecordField> read_record(std::string_view bytes, Oid type);

/// Fails with 42804 unless the field is NULL or has the type `expected`. A value can outlive a change of
/// its row type, so a reader that takes the field's type from the catalog must call this. `position`
/// counts from 0.
Status check_field_type(const RecordField& field, Oid expected, std::size_t position);

class RecordBuilder {
  public:
    explicit RecordBuilder(std::size_t fields);
    void add(std::string_view name, const Vector& from, std::size_t row);
    std::string_view bytes() const { return bytes_; }

  private:
    std::string bytes_;
};

/// kImages: values are equal only if they are written alike, as 1.0 and 1.00 are not; any type has
/// such an order.
enum class RecordComparison : std::uint8_t { kValues, kImages };
/// Column by column, NULLs last and equal to each other. Fails when types or counts differ.
Result<int> compare_records(std::string_view left, std::string_view right,
                            RecordComparison by = RecordComparison::kValues);

}  // namespace aerolith
