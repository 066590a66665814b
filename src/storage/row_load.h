#pragma once

#include <span>

#include "storage/ordered_store.h"
#include "storage/segments/row_change.h"

namespace aerolith {

/// The new rows of one commit. Once they are many, other threads write them into files for the store while more
/// come. Their bytes have to stay where they are.
class RowLoad {
  public:
    /// `least_bytes`: of keys and rows, that are worth files.
    RowLoad(OrderedStore& engine, std::size_t least_bytes)
        : engine_(engine), least_bytes_(least_bytes) {}

    /// false: it does not take one whose key is not above the last.
    bool add(std::string_view key, std::string_view row, Timestamp commit);
    std::size_t count() const { return count_; }
    /// In their order, some at a time.
    void for_each(const std::function<void(std::span<const RowChange>)>& visit) const;
    /// That has all of them, to be finished. Null: they are few, or a file could not be written.
    StoreLoad* files() { return files_.get(); }

  private:
    void write(std::string_view key, std::string_view row);

    OrderedStore& engine_;
    const std::size_t least_bytes_;
    std::size_t count_ = 0, bytes_ = 0;
    Timestamp commit_;
    std::string_view last_key_;
    /// Of each key and row, as varints: how far it lies behind the one before, its size. Views would take more
    /// memory than the entries of an index themselves.
    std::string places_;
    std::uintptr_t last_place_ = 0;
    std::unique_ptr<StoreLoad> files_;
    std::string version_;
};

}  // namespace aerolith
