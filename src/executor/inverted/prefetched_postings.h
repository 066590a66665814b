#pragma once

#include <map>

#include "executor/inverted/posting_keys.h"

namespace aerolith {

/// A copy of some key ranges of an inverted index, at the statement's snapshot.
struct PrefetchedPostings {
    std::map<std::string, std::string> entries;
    std::map<std::string, std::string> ends;  ///< of the copied ranges, by their starts

    /// Fills `out` with the first entries of `keys`, at most `most`, and sets `is_last` if there are no others. Returns
    /// false if they must be read from storage.
    bool read(const KeySpan& keys, std::size_t most, KeyValueBatch& out, bool& is_last) const;
};

/// If other nodes store the index, copies the postings of the terms that start with `prefixes`, within the memory limit
/// of a hash table. That takes about two round trips, whereas each PostingReader takes several. Affects only speed.
Status prefetch_postings(IndexId storage, std::span<const std::string> prefixes,
                         PostingParts& index, ExecContext& context);

}  // namespace aerolith
