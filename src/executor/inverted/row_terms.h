#pragma once

#include "catalog/index_methods.h"
#include "catalog/operator_classes/operator_class.h"
#include "executor/rows/index_writer.h"

namespace aerolith {

/// Returns the form of a row key used in postings: the key without its table prefix.
inline std::string_view posted_row(std::string_view row_key) {
    return row_key.substr(sizeof(IndexId));
}

/// Extracts the terms of an inverted index from table rows.
class RowTerms {
  public:
    RowTerms(const IndexedTable& table, const IndexDescriptor& index)
        : table_(table), index_(index), make_terms_(kind_of(index).make_terms) {}

    /// Replaces the contents of `out` with the row's terms. NULLs, and rows excluded by a partial index, have none.
    /// If there are terms, TermList::row is the posted_row(), after the prefix from IndexKind::make_terms.
    Status read(const IndexedRow& row, TermList& out);
    /// Returns true if the rows certainly have the same terms because their indexed columns are identical. Evaluates no
    /// expressions.
    bool are_alike(const IndexedRow& left, const IndexedRow& right) const;

  private:
    const Vector& column_of(const IndexedRow& row, std::int16_t number) const;

    const IndexedTable table_;
    const IndexDescriptor& index_;
    const decltype(IndexKind::make_terms) make_terms_;
    TermFunction terms_of_kind_;  // replaces `classes_` if `make_terms_` is set
    std::vector<const OperatorClass*> classes_;
};

}  // namespace aerolith
