#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <string_view>
#include <vector>

#include "common/arena.h"
#include "common/assert.h"
#include "storage/mvcc_store.h"
#include "txn/transaction.h"

namespace aerolith {

/// A transaction's uncommitted writes: per key a chain of versions, newest first. Keys and
/// versions stay where they are, also when they are undone. Not thread-safe for writing.
class WriteSet {
  public:
    static constexpr std::size_t kMaxRowBytes = (std::size_t{1} << 30) - 1;
    /// kInsertNew is what the writer promised; kReplaceKeepingKeys: see WriteEffect.
    enum class WriteKind : std::uint8_t { kErase, kInsertNew, kReplace, kReplaceKeepingKeys };
    /// Its row lies behind it.
    struct Version {
        Version* older;
        CommandId command;
        std::uint32_t row_size : 30;
        std::uint32_t kind : 2;

        bool is(WriteKind asked) const { return kind == static_cast<std::uint32_t>(asked); }
        bool deleted() const { return is(WriteKind::kErase); }

        /// Of a deletion: the key the row moved to, or nothing.
        std::string_view row() const { return {reinterpret_cast<const char*>(this + 1), row_size}; }
    };

    WriteSet();
    ~WriteSet();

    /// REQUIRES: kind is not kErase.
    void put(std::string_view key, std::string_view row, WriteKind kind, CommandId command) {
        DEBUG_ASSERT(kind != WriteKind::kErase);
        add(key, row, kind, command);
    }
    void erase(std::string_view key, std::string_view moved_to, CommandId command) {
        add(key, moved_to, WriteKind::kErase, command);
    }

    /// See Transaction::put_run(). `may_pack`: drain() may give the rows as one kInsertPacked.
    void put_run(KeySpan span, std::unique_ptr<SortedRun> rows, CommandId command,
                 bool may_pack = false);

    /// The newest version by a command below the bound; nullptr when there is none.
    const Version* find(std::string_view key, CommandId visible_before) const;
    /// Calls `visit` with the keys of the span in that direction, while it returns true, and with that
    /// version of each. Those that have none are among them. An empty end is none.
    using Visitor = std::function<bool(std::string_view key, const Version* version)>;
    void scan(const KeySpan& span, Direction direction, CommandId visible_before,
              const Visitor& visit) const;
    /// Whether any key of the span was written, undone or not, or may be in a run.
    bool has_key_in(const KeySpan& span) const;

    std::size_t position() const { return undo_.size(); }
    void undo_after(std::size_t position);

    /// What commits: per key the last write, seen against what was there before the transaction.
    using Final = std::function<void(WriteEffect, std::string_view key, std::string_view row)>;
    void for_each_final(const Final& each) const;
    /// The same, while the memory of what has been passed goes back to the system: a large commit
    /// would else be there twice. Afterwards it may only be destroyed.
    void drain(const Final& each);
    /// At least the number of the writes that commit, and the bytes of their keys and rows.
    std::size_t count() const;
    std::size_t content_bytes() const { return content_bytes_; }
    std::size_t bytes() const {
        return arena_.bytes_reserved() + nodes_.bytes_reserved() +
               undo_.size() * sizeof(Version**) + run_bytes_;
    }

  private:
    struct Keys;
    class Run;

    void add(std::string_view key, std::string_view row, WriteKind kind, CommandId command);
    /// Null: the key is in none.
    Run* run_of(std::string_view key) const;
    /// Leaves the runs out. false: `visit` has said so.
    bool scan_tree(const KeySpan& span, Direction direction, CommandId visible_before,
                   const Visitor& visit) const;
    /// Calls `visit_run(run)` with the runs, and `visit(kept key)` with the other writes, all in their order.
    void for_each_in_order(const auto& visit_run, const auto& visit) const;

    Arena arena_{2048}, nodes_{2048};
    Keys& keys_;  // goes with the nodes: nothing in it needs a visit to its end
    std::size_t content_bytes_ = 0, run_bytes_ = 0;
    std::deque<Version**> undo_;                            // grows without copies; null: a run
    std::vector<std::unique_ptr<Run>> runs_, undone_runs_;  // the former by their spans
};

}  // namespace aerolith
