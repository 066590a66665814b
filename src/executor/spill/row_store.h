#pragma once

#include "executor/operator.h"

namespace aerolith {

/// An in-memory row buffer with one growing flat vector per column. Selecting rows from it copies no values.
class RowStore {
  public:
    explicit RowStore(std::vector<Type> types) : types_(std::move(types)) { clear(); }

    void add(const Chunk& chunk);
    /// Call after the last add(). If there are few rows, string columns become dictionaries whose codes are the row
    /// numbers.
    void seal();
    std::size_t size() const { return rows_; }
    /// Returns the memory held.
    std::size_t bytes() const;
    const std::vector<Type>& types() const { return types_; }
    const std::vector<Vector>& columns() const { return columns_; }
    /// Appends the columns of the selected rows to `out`. They share the store's memory, so add() must not be called
    /// while `out` is in use.
    void gather(const SelectionPtr& rows, Chunk& out) const;
    Chunk chunk_of(const SelectionPtr& rows) const;
    /// Keeps only the given rows, in the given order.
    void keep(const Selection& rows);
    void clear();

  private:
    void make_room(std::size_t rows);
    std::vector<Type> types_;
    std::vector<Vector> columns_;
    std::size_t rows_ = 0;
};

}  // namespace aerolith
