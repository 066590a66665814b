#pragma once

#include <map>
#include <mutex>

#include "catalog/filtered_source.h"
#include "executor/keys/key_table.h"
#include "executor/spill/row_store.h"

namespace aerolith {

/// A snapshot of all rows of a system table, with hash indexes that are built on first use. Thread-safe: the rows are
/// immutable.
class SystemRows {
  public:
    /// A hash index on some of the columns.
    class Index {
      public:
        Index(const RowStore& rows, const std::vector<std::int16_t>& columns);

        /// Appends the numbers of the rows that equal row `row` of `values`, in ascending order.
        void find(const std::vector<Vector>& values, std::size_t row, Selection& out) const;

      private:
        KeyEncoder encoder_;
        KeyTable keys_;
        std::vector<std::uint32_t> first_;  // by key
        std::vector<std::uint32_t> next_;   // by row; KeyTable::kNone ends the list
    };

    explicit SystemRows(std::vector<Type> types) : rows_(std::move(types)) {}

    const RowStore& rows() const { return rows_; }
    /// Returns the index on `columns`, which are 1-based positions of types that have a key encoding.
    const Index& index(const std::vector<std::int16_t>& columns) const;

  private:
    friend class SystemTableReader;

    RowStore rows_;
    mutable std::mutex mutex_;
    mutable std::map<std::vector<std::int16_t>, Index> indexes_;
};

/// Reads a system table for one scan. All results show the table as it was at the first read or, if it has a
/// FilteredSource, at the construction. If the table has a version, its rows are shared through a process-wide cache.
class SystemTableReader {
  public:
    SystemTableReader(const VirtualTable& table, ExecContext& context);

    /// Returns at least the rows of the objects that `filter` accepts. They stay valid as long as the reader. Fails if
    /// the row source fails or the statement is cancelled.
    Result<const SystemRows*> read(const ObjectFilter& filter);
    /// Returns whether read() ignores its filter from now on, because the reader has the whole table.
    bool has_all_rows() const { return all_ != nullptr; }

  private:
    Result<std::shared_ptr<const SystemRows>> build(const ObjectFilter& filter);

    const VirtualTable& table_;
    ExecContext& context_;
    std::string version_;
    FilteredSource::Reader source_;
    std::shared_ptr<const SystemRows> all_;
    std::vector<std::shared_ptr<const SystemRows>> filtered_;
};

/// Runs the table's row source and pushes the given `columns` (1-based positions) of its rows.
Status produce_rows(const VirtualTable& table, const std::vector<std::int16_t>& columns,
                    ExecContext& context, PushTarget& target);

}  // namespace aerolith
