#pragma once

#include <deque>
#include <optional>
#include <span>

#include "common/arena.h"
#include "storage/ordered_store.h"
#include "storage/packed_rows.h"
#include "storage/segments/row_change.h"

namespace aerolith {

/// The new rows of one commit. Once they are many, other threads write them into files for the store while more
/// come. Their bytes have to stay where they are.
class RowLoad {
  public:
    /// Rows of one index that follow each other: as a file they lie over no other index.
    class Piece {
      public:
        KeySpan span() const { return {std::string(first_key_), KeySpan::of_key(last_key_).end}; }
        /// In their order, some at a time. `unpacked`: takes those that are packed.
        void for_each(Arena& unpacked,
                      const std::function<void(std::span<const RowChange>)>& visit) const;

      private:
        friend class RowLoad;
        void add(std::string_view key, std::string_view row);
        /// While `visit(key, row)` returns true.
        void read(const auto& visit) const;
        void write(const StoreLoad::Put& put) const;

        Timestamp commit_;
        std::string_view first_key_, last_key_;
        std::size_t bytes_ = 0;
        bool is_in_file_ = false;
        /// Of each key and row, as varints: how far it lies behind the one before, its size. Views would take more
        /// memory than the entries of an index themselves.
        std::string places_;
        std::uintptr_t last_place_ = 0;
        std::optional<PackedRows> packed_;  // instead of the places
    };

    /// `least_bytes`: of keys and rows, that are worth files.
    RowLoad(OrderedStore& engine, std::size_t least_bytes)
        : engine_(engine), least_bytes_(least_bytes) {}

    /// false: it does not take one whose key is not above the last.
    bool add(std::string_view key, std::string_view row, Timestamp commit);
    bool add(const PackedRows& rows, Timestamp commit);
    std::size_t count() const { return count_; }
    /// No more come. Whether there are files to load.
    bool close();
    /// Gives the pieces that the store has afterwards.
    Result<std::vector<Piece>> load();
    /// Those that it does not have.
    const std::deque<Piece>& pieces() const { return pieces_; }

  private:
    std::size_t next_piece_bytes() const;
    Piece& begin_piece(std::string_view first_key, Timestamp commit);
    void begin_files();

    OrderedStore& engine_;
    const std::size_t least_bytes_;
    std::size_t count_ = 0, bytes_ = 0;
    Arena bounds_;  // the first and last keys of packed pieces
    std::deque<Piece> pieces_;
    std::size_t settled_ = 0;  // of so many it is known whether they get a file
    bool has_failed_ = false;
    std::unique_ptr<StoreLoad> files_;  // its threads read the pieces
};

}  // namespace aerolith
