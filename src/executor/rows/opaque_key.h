#pragma once

#include "executor/context.h"
#include "functions/text/collation_key.h"

// The keys of unique indexes that a user-defined function compares; see IndexColumn::Form::kOpaque.
namespace aerolith {

/// The values of an entry's opaque columns, in index order.
using OpaqueKey = std::vector<Value>;

/// Appends the opaque key of a row to an entry's value, as stored columns with the attnum 0. `rows` has the columns
/// `live`, and `computed` has the values of the index's expressions.
void append_opaque_values(const IndexDescriptor& index, std::span<const std::int16_t> live,
                          const Chunk& rows, std::size_t row, const std::vector<Value>& computed,
                          std::string& out);

/// A decoded entry of a unique index with opaque columns.
struct OpaqueEntry {
    /// The entry's key without the row key. Only entries of the same group can be duplicates.
    std::string_view group;
    OpaqueKey key;  ///< empty if a NULL exempts the entry from uniqueness

    /// Fails with XX002 if the entry is corrupt. The result points into `key`.
    static Result<OpaqueEntry> decode(const IndexDescriptor& index, std::string_view key,
                                      std::string_view value);
};

/// Compares the opaque keys of one group, by support function 1 of each column's operator class. Functions run as the
/// current role. The methods throw BoundOrderFailure if a function fails, so that standard containers can use them.
class OpaqueKeyOrder {
  public:
    /// Fails with 42883 if a class lacks the function. `context` must outlive the result.
    static Result<OpaqueKeyOrder> of(const IndexDescriptor& index, ExecContext& context);

    /// Returns whether `left` sorts before `right`.
    bool operator()(const OpaqueKey& left, const OpaqueKey& right) const;
    /// Returns the positions of those of `others` that equal `key`. REQUIRES: at most kVectorSize others.
    std::vector<std::size_t> find_equal(std::span<const OpaqueKey> others,
                                        const OpaqueKey& key) const;

  private:
    struct Column {
        const ScalarFunction* function;
        Type operand;
        KeyRule rule;
    };
    /// Returns the function's results for the keys at `positions`, each compared with `key`.
    Vector compare(std::size_t column, std::span<const OpaqueKey> others,
                   std::span<const std::size_t> positions, const OpaqueKey& key) const;

    EvalContext* eval_ = nullptr;
    std::vector<Column> columns_;
};

}  // namespace aerolith
