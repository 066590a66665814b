#pragma once

#include <array>
#include <atomic>
#include <map>
#include <set>
#include <shared_mutex>
#include <tuple>

#include "storage/mvcc/shared_span.h"
#include "storage/ordered_store.h"

namespace aerolith {

/// A SharedSpan as a node stores it.
struct StoredShare : SharedSpan {
    Timestamp commit;         ///< the commit timestamp with which the shared rows appear
    std::uint64_t bytes = 0;  ///< their estimated size

    /// Returns whether the node lacked the source's rows when it applied the commit.
    bool is_lost() const { return source == 0; }
};

/// A range of keys whose rows come from the same indexes.
struct ShareChain {
    struct Source {
        std::uint32_t index = 0;
        Timestamp at;
    };
    KeySpan keys;
    /// The first of these that has an entry for a key determines its row, unless the key has an entry itself.
    std::vector<Source> sources{};
    Timestamp commit{};
    bool is_lost = false;
};

/// The shared spans of a store, and its *hidden* indexes, which are dropped but still have rows that others share. Each
/// change also adds its records to a batch. They are in Family::kIntents, above the keys that a snapshot copies:
///
///   0xff * 16, first key  -> commit(u64) bytes(u64) SharedSpan::encode()
///   0xff * 16, 0xff, index id(u32 BE)  -> empty: the index is hidden
///
/// Thread-safe, but only one thread at a time may make changes.
class ShareMap {
  public:
    /// Replaces the content with the records of `store`.
    Status load(OrderedStore& store);

    /// Returns false only if no index in [lower, upper) has shared spans or is hidden. Takes no lock.
    bool may_affect_reads(std::string_view lower, std::string_view upper) const;
    bool may_affect_reads(std::uint32_t index) const { return flags_of(index) & kAffectsReads; }
    /// Returns false only if the index has been neither a clone nor a source since the last clear_flags_if_empty().
    bool may_be_involved(std::uint32_t index) const { return flags_of(index) != 0; }
    bool has_lost() const { return lost_.load() > 0; }
    bool is_hidden(std::uint32_t index) const;
    std::set<std::uint32_t> hidden() const;

    /// Returns the parts of `span` outside the hidden indexes.
    std::vector<KeySpan> visible_parts(KeySpan span) const;
    /// Appends consecutive chains that cover `span`, whether it is hidden or not.
    void add_chains(const KeySpan& span, std::vector<ShareChain>& chains) const;
    /// Returns whether `span` may become a source. Clones of clones can be created faster than their rows are copied, and
    /// the stack and the time of a read grow with their number.
    bool may_share(const KeySpan& span) const;
    /// Returns the first `limit` shares that overlap `span`.
    std::vector<StoredShare> overlapping(const KeySpan& span, std::size_t limit = SIZE_MAX) const;
    /// Returns the parts of the shared spans whose source keys are in `span`.
    std::vector<KeySpan> dependents_of(const KeySpan& span) const;
    /// Returns the lowest SharedSpan::at from `from` on at which the index is a source.
    std::optional<Timestamp> next_read_of(std::uint32_t source, Timestamp from) const;
    /// Returns a number that changes when shares of or from the index come or go, and is 0 if there are none.
    std::uint64_t digest_of(std::uint32_t index) const;
    /// Returns a hidden index that is no longer a source.
    std::optional<std::uint32_t> find_unused_hidden() const;

    void add(const StoredShare& share, StoreBatch& batch);
    void remove(const StoredShare& share, StoreBatch& batch);
    void set_hidden(std::uint32_t index, bool is_hidden, StoreBatch& batch);
    void clear_flags_if_empty();

  private:
    using Shares = std::map<std::string, StoredShare, std::less<>>;
    static constexpr std::uint8_t kAffectsReads = 1, kIsSource = 2;

    std::uint8_t flags_of(std::uint32_t index) const {
        return has_flags_.load() ? flags_[index % flags_.size()].load() : 0;
    }
    // --- REQUIRES: mutex_ is held
    void set_flag(std::uint32_t index, std::uint8_t flag);
    void insert(const StoredShare& share);
    Shares::const_iterator first_ending_after(std::string_view key) const;
    /// `span` has the keys that correspond to `chain.keys` in the last of its sources.
    void expand(const ShareChain& chain, const KeySpan& span, std::vector<ShareChain>& out) const;

    std::atomic<bool> has_flags_{false};
    std::array<std::atomic<std::uint8_t>, 16384> flags_{};  // several indexes share one element
    std::atomic<std::size_t> lost_{0};
    mutable std::shared_mutex mutex_;
    Shares shares_;  // by first key
    std::set<std::tuple<std::uint32_t, Timestamp, std::string>> by_source_;
    std::set<std::uint32_t> hidden_;
};

/// Returns the keys that both spans contain, or nullopt if there are none.
std::optional<KeySpan> common_keys(const KeySpan& one, const KeySpan& other);
/// Moves `key` to another index. REQUIRES: it begins with an index id.
inline void set_index_id(std::string& key, std::uint32_t index) {
    store_little(key.data(), __builtin_bswap32(index));
}
/// Returns all keys of the index.
inline KeySpan whole_index(std::uint32_t index) {
    return KeySpan::of_prefix(with_big_endian({}, index));
}

}  // namespace aerolith
