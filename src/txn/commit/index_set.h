#pragma once

#include <map>
#include <memory>

#include "txn/commit/read_spans.h"
#include "txn/commit/written_keys.h"

namespace aerolith {

/// A set of keys, rounded up to whole indexes. Beyond ReadSpans::kMaxSpans ranges of indexes, it also covers all
/// indexes between them.
class IndexSet {
  public:
    /// Adds the indexes from that of the key `first` to that of the key `last`.
    void add(std::string_view first, std::string_view last);
    void add(const ReadSpans& reads);
    void add(const WrittenKeys& writes);

    std::shared_ptr<const ReadSpans> as_reads() const;
    std::shared_ptr<const WrittenKeys> as_writes() const;

  private:
    /// Maps the prefix of the first index of each range to an inclusive upper bound of its keys.
    std::map<std::string, std::string> spans_;
};

}  // namespace aerolith
