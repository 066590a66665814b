#include "executor/inverted/term_distance.h"

#include <deque>
#include <queue>

#include "catalog/operator_classes/operator_class.h"
#include "common/short_bytes.h"
#include "common/stop_point.h"
#include "executor/inverted/posting_reader.h"
#include "executor/inverted/prefetched_postings.h"
#include "executor/rows/table_format.h"
#include "planner/nodes/scan.h"

namespace aerolith {
namespace {

class SharedTermSearch final : public DistanceSearch {
  public:
    SharedTermSearch(const PhysicalScan& node, std::vector<std::string> terms, ExecContext& context)
        : node_(node), terms_(std::move(terms)), context_(context), rows_(terms_.size() + 1) {}

    /// All postings must be read whatever the count, so the first call returns as many rows as fit.
    Result<DistanceBounds> nearest(std::size_t) override {
        const IndexId storage = node_.nearest_index->storage;
        PostingParts index = TRY(PostingParts::read(storage, context_));
        TRY(prefetch_postings(storage, terms_, index, context_));
        TRY(count_terms(index));
        DistanceBounds found{.others = bound_of(min_shared_ - 1), .is_last = true};
        const std::string prefix = index_prefix(node_.table->storage);
        for (std::size_t shared = terms_.size(); shared >= min_shared_; --shared)
            for (const std::string& row : std::exchange(rows_[shared], {}))
                found.rows.push_back({prefix + row, bound_of(shared)});
        return found;
    }

  private:
    /// Rounds as the distances do, so that a row whose distance equals its bound needs no further rows.
    double bound_of(std::size_t shared) const {
        return shared == 0 ? 1.0F
                           : 1 - static_cast<float>(shared) / static_cast<float>(terms_.size());
    }

    /// Merges the posting lists. A posting that is in several parts counts twice, which only lowers a bound.
    Status count_terms(const PostingParts& index) {
        const auto is_after = [](const PostingReader* left, const PostingReader* right) {
            return compare_short(left->row(), right->row()) > 0;
        };
        std::priority_queue<PostingReader*, std::vector<PostingReader*>, decltype(is_after)> heap;
        std::deque<PostingReader> readers;
        for (const PostingPart& part : index.parts)
            for (const std::string& term : terms_)
                if (TRY(readers.emplace_back(part, term, context_).next()))
                    heap.push(&readers.back());
        WorkCounter work;
        for (std::string row; !heap.empty();) {
            row = heap.top()->row();
            std::size_t shared = 0;
            for (; !heap.empty() && equal_short(heap.top()->row(), row); ++shared) {
                work.add();
                PostingReader* reader = heap.top();
                heap.pop();
                if (TRY(reader->next())) heap.push(reader);
            }
            add(row, std::min(shared, terms_.size()));
        }
        return {};
    }

    void add(const std::string& row, std::size_t shared) {
        if (shared < min_shared_) return;
        rows_[shared].push_back(row);
        for (++count_; count_ > max_distance_bounds(context_); ++min_shared_)
            count_ -= std::exchange(rows_[min_shared_], {}).size();
    }

    const PhysicalScan& node_;
    const std::vector<std::string> terms_;
    ExecContext& context_;
    std::vector<std::vector<std::string>> rows_;  // by their number of shared terms
    std::size_t count_ = 0;                       // of `rows_`
    std::size_t min_shared_ = 1;                  // rows with fewer shared terms are dropped
};

}  // namespace

Result<std::unique_ptr<DistanceSearch>> open_term_distance_search(const PhysicalScan& node,
                                                                  const Value& origin,
                                                                  ExecContext& context) {
    const OperatorClass* served =
        TRY(operator_class_of(node.nearest_index->columns[node.nearest_column]));
    TermList terms;
    terms.set_column(node.nearest_column);
    TRY(served->terms(origin.as<std::string_view>(), terms));
    const std::vector<std::string_view> distinct = terms.sorted();
    return std::unique_ptr<DistanceSearch>(std::make_unique<SharedTermSearch>(
        node, std::vector<std::string>(distinct.begin(), distinct.end()), context));
}

}  // namespace aerolith
