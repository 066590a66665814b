#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "types/value.h"
#include "types/vector.h"

namespace aerolith {

/// One field of a record (row value). Records are self-describing, so they can be read without the catalog: the storage
/// format is the field count, followed by each field's type, name and value.
struct RecordField {
    std::string_view name;
    Oid type = kInvalidOid;
    bool is_null = true;
    Datum value;
};

/// Decodes a record. The fields point into `bytes` and have the names that they had when the value was created.
std::vector<RecordField> read_record(std::string_view bytes);
/// Decodes a record. If `type` is a composite type or a domain over one, the fields get that type's current names.
std::vector<RecordField> read_record(std::string_view bytes, Oid type);

/// Fails with 42804 unless the field is NULL or has the type `expected`. A value can outlive a change of its row type,
/// so code that takes the field's type from the catalog must call this. `position` is the zero-based field number.
Status check_field_type(const RecordField& field, Oid expected, std::size_t position);

/// Builds a record in storage format. The caller must call add() exactly `fields` times.
class RecordBuilder {
  public:
    explicit RecordBuilder(std::size_t fields);
    void add(std::string_view name, const Vector& from, std::size_t row);
    std::string_view bytes() const { return bytes_; }

  private:
    std::string bytes_;
};

/// How compare_records() compares fields. kValues uses each type's ordering. kImages compares the stored bytes, so 1.0
/// differs from 1.00, and works for every type. kEquality needs no order, and the sign of its result is meaningless.
enum class RecordComparison : std::uint8_t { kValues, kImages, kEquality };
/// Compares two records field by field, returning <0, 0 or >0. NULLs sort last and equal each other. Fails with 42804
/// if the field types or counts differ, and with 42883 if a type has no ordering.
Result<int> compare_records(std::string_view left, std::string_view right,
                            RecordComparison by = RecordComparison::kValues);

/// Appends the order-preserving key of a record. `append_field` encodes each field that is not NULL.
void append_record_key(Datum record, void (*append_field)(Oid, Datum, std::string&),
                       std::string& out);

}  // namespace aerolith
