#pragma once

#include "catalog/operator_classes/operator_class.h"
#include "executor/rows/index_writer.h"

namespace aerolith {

/// What stands for a row in postings.
inline std::string_view posted_row(std::string_view row_key) {
    return row_key.substr(sizeof(IndexId));
}

/// Takes rows apart into the terms that an inverted index has of them.
class RowTerms {
  public:
    RowTerms(const IndexedTable& table, const IndexDescriptor& index)
        : table_(table), index_(index) {}

    /// In place of what `out` had. None for NULLs, and for a row that the index leaves out.
    Status read(const IndexedRow& row, TermList& out);
    /// Whether two rows have the same terms for sure, as is seen without computing anything.
    bool are_alike(const IndexedRow& left, const IndexedRow& right) const;

  private:
    const Vector& column_of(const IndexedRow& row, std::int16_t number) const;

    const IndexedTable table_;
    const IndexDescriptor& index_;
    std::vector<const OperatorClass*> classes_;
};

}  // namespace aerolith
