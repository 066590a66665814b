#pragma once

#include "executor/context.h"
#include "features/ivfflat/centroids.h"

// An ivfflat index consists of ordinary MVCC keys. This is an on-disk format: never change it.
//
//   storage 00                           -> version (u64) next_list (u32)     the header of the directory
//   storage 01 list (u32 BE)             -> is_closed (u8) centroid (f32 ...)
//   storage 02 list (u32 BE) id (u64 BE) -> CodeFactors (3 f32) fingerprint (u64) code row
//
// `row` is the row's key without the table prefix. An index without a header has one open list, number 0, whose centroid
// is zero. A centroid never changes, and the number of a list is never reused.
//
// In each snapshot, every row that has a point has a *current* entry, whose fingerprint is that of the row's value, in a
// list of the directory. Writers only add entries, each with a new id, so they never conflict with the maintenance, which
// alone moves and erases entries. A row can therefore also have stale and duplicate entries.
namespace aerolith::ivf {

using ListId = std::uint32_t;

/// The default and the maximum of the option `lists`.
inline constexpr std::uint32_t kDefaultLists = 100, kMaxLists = 32768;

/// The definition of an index.
struct Layout {
    explicit Layout(const IndexDescriptor& index);

    /// Returns the keys of the entries of the lists in [first, end).
    KeySpan entries(ListId first = 0, ListId end = UINT32_MAX) const;
    /// Returns the number of entries that a list should have, in an index of `rows` entries.
    std::uint64_t list_size(std::uint64_t rows) const;
    /// Returns the limit on the number of open lists, whose centroids must fit in memory.
    std::size_t max_lists() const;

    IndexId storage;
    std::uint32_t lists;  ///< the option
    Quantizer quantizer;
};

struct ListEntry {
    /// Fails with XX002 if the entry is corrupt. `size` is that of a point. The result points into `value`.
    static Result<ListEntry> decode(std::string_view key, std::string_view value, std::size_t size);

    ListId list;
    CodeFactors factors;
    std::uint64_t fingerprint;
    const char* code;
    std::string_view row;
};

std::uint64_t fingerprint_of(std::string_view row, std::string_view value);

/// Lists with their centroids, in ascending order.
struct ListSet {
    explicit ListSet(std::size_t point_size) : centroids(point_size) {}
    void add(ListId id, PointView centroid);
    /// Returns an empty view if the set lacks the list.
    PointView centroid_of(ListId id) const;

    std::vector<ListId> ids;
    Centroids centroids;
};

/// The lists of an index. New entries go to the open lists, of which there is at least one. A closed list is being
/// emptied, and every search reads it.
struct Directory {
    explicit Directory(std::size_t point_size) : open(point_size), closed(point_size) {}

    std::uint64_t version = 0;  ///< a random number that identifies the contents
    ListId next_list = 1;       ///< above all lists
    ListSet open, closed;
};
using DirectoryPtr = std::shared_ptr<const Directory>;

// These two functions use a cache of the process. They fail with XX002 if the directory is corrupt.
/// Returns the directory at the statement's snapshot.
Result<DirectoryPtr> read_directory(const Layout& layout, ExecContext& context);
/// Returns the newest directory. If the table is locked for writing, its open lists exist until the transaction ends.
Result<DirectoryPtr> latest_directory(const Layout& layout, Transaction& transaction);

/// Changes the directory. REQUIRES: the table is locked in SHARE UPDATE EXCLUSIVE mode or a stronger one, and `old` is
/// the newest directory.
class DirectoryChange {
  public:
    DirectoryChange(const Layout& layout, const Directory& old, Transaction& transaction)
        : storage_(layout.storage), next_list_(old.next_list), transaction_(transaction) {}

    /// Adds an open list for each of the centroids, and appends it to `added`.
    Status add(const Centroids& centroids, ListSet& added);
    Status close(ListId list, PointView centroid);
    /// REQUIRES: the list is closed and empty, and no writer can have read it as open.
    Status drop(ListId list);
    /// Writes the header. Must be called last.
    Status finish();

  private:
    Status put(ListId list, bool is_closed, PointView centroid);

    const IndexId storage_;
    ListId next_list_;
    Transaction& transaction_;
};

/// Encodes the entries of rows. Not thread-safe.
class EntryEncoder {
  public:
    explicit EntryEncoder(const Layout& layout)
        : storage_(layout.storage), quantizer_(layout.quantizer) {}

    /// Sets `key` and `value` to the row's entry in the nearest of `lists`. Returns false if `indexed` has no point.
    bool encode(std::string_view row, std::string_view indexed, const ListSet& lists,
                std::uint64_t id);
    /// Writes the row's entry, if it has one, with a new id.
    Status insert(std::string_view row, std::string_view indexed, const ListSet& lists,
                  ExecContext& context);

    std::string key, value;

  private:
    const IndexId storage_;
    Quantizer quantizer_;
    Point point_;
};

}  // namespace aerolith::ivf
