// The scan of an ivfflat index. It fetches candidates in the order of their lower bounds and computes their exact
// distances. It withholds each row until no candidate that it has not fetched can be nearer.
#include <cmath>

#include "executor/expression/slices.h"
#include "executor/vectors/vector_scan.h"
#include "features/ivfflat/search.h"
#include "planner/physical/division.h"

namespace aerolith::ivf {
namespace {

/// Fetched rows that have passed the filter, with their distances.
class WithheldRows final : public RowSink {
  public:
    WithheldRows(const PhysicalScan& node, Evaluator& distance, ExecContext& context)
        : node_(node), distance_(distance), context_(context) {
        take_all();
    }

    /// The row of a stale entry can have NULL or NaN as its distance, which is never released.
    Result<bool> push(Chunk& chunk) override {
        TRY(rows_->push(chunk));
        const Vector& values = rows_->distances[0];
        for (std::size_t row = 0; row < chunk.size; ++row)
            if (!values.is_null(row) && values.at(row).as<double>() < INFINITY)
                distances_.push_back(values.at(row).as<double>());
        return true;
    }

    /// Returns the distance within which there are `count` rows, or infinity if there are fewer.
    double radius_of(std::uint64_t count) {
        if (count > distances_.size()) return INFINITY;
        const auto last = distances_.begin() + static_cast<std::ptrdiff_t>(count - 1);
        std::ranges::nth_element(distances_, last);
        return *last;
    }
    std::uint64_t released() const { return released_; }

    /// Removes the rows with a finite distance of at most `radius`, and pushes them in order. Returns false if `target`
    /// needs no more rows.
    Result<bool> release(double radius, PushTarget& target) {
        std::size_t left = std::erase_if(distances_, [&](double each) { return each <= radius; });
        released_ += left;
        bool wants_more = true;
        TransformTarget divide(target, [&](Chunk& rows) -> Result<bool> {
            const std::size_t count = std::min(left, rows.size);
            left -= count;
            Chunk near = rows_between(rows, 0, count), far = rows_between(rows, count, rows.size);
            if (near.size > 0) wants_more = TRY(target.push(near));
            return wants_more && far.size > 0 ? push(far) : wants_more;
        });
        TRY(take_all()->sorter.finish(divide));
        return wants_more;
    }

    /// Pushes all rows in order, and keeps them.
    Status copy_to(RowSink& target) {
        TransformTarget both(target, [&](Chunk& rows) -> Result<bool> {
            TRY(push(rows));
            return target.push(rows);
        });
        return take_all()->sorter.finish(both);
    }

  private:
    std::unique_ptr<DistanceSorter> take_all() {
        distances_.clear();
        return std::exchange(
            rows_, std::make_unique<DistanceSorter>(node_, distance_, UINT64_MAX, context_));
    }

    const PhysicalScan& node_;
    Evaluator& distance_;
    ExecContext& context_;
    std::unique_ptr<DistanceSorter> rows_;
    std::vector<double> distances_;  // the finite ones of `rows_`, in any order
    std::uint64_t released_ = 0;
};

class ListScan final : public VectorScan {
  public:
    ListScan(const PhysicalScan& node, ExecContext& context)
        : VectorScan(node, context), layout_(*node.nearest_index) {}

  private:
    /// Each round starts anew with more lists, and keeps more candidates.
    Result<bool> push_from_index(const Value& value, PushTarget& target) override {
        constexpr std::uint64_t kSpareCandidates = 128;
        withheld_.emplace(node_, distance(), context_);
        lists_ = all_lists_ = 0;
        const std::uint64_t expected = expected_fetches(target);
        Point origin;
        if (value.is_null() || expected > kMaxEntries / kGrowth ||
            !layout_.quantizer.to_point(value.as<std::string_view>(), origin) ||
            !is_moderate(origin))
            return true;
        TRY(context_.transaction.note_read(context_.snapshot,
                                           KeySpan::of_prefix(index_prefix(layout_.storage))));
        const DirectoryPtr directory = TRY(read_directory(layout_, context_));
        const double probes = number_setting(context_.eval, "ivfflat.probes");
        ListSearch search(*node_.nearest_index, layout_, directory, std::move(origin),
                          probes >= layout_.lists, context_);
        all_lists_ = directory->open.ids.size();
        lists_ = first_lists(probes, expected, target.wanted());
        for (std::uint64_t count = kGrowth * expected + kSpareCandidates;;
             lists_ = std::min(all_lists_, 2 * lists_)) {
            const Candidates found = TRY(search.run(lists_, count));
            const bool has_all = found.nearest.size() < count;
            if (has_all && lists_ < all_lists_) continue;
            if (!TRY(rerank(found.nearest, has_all, target))) return false;
            const std::uint64_t all_entries = found.entries * all_lists_ / lists_;
            count *= kGrowth;
            if (has_all || count > std::clamp(all_entries / 8, kFewEntries, kMaxEntries))
                return true;
        }
    }

    /// The probes keep their share of an index that has more lists than its option. The rows that pass a filter are
    /// farther away, and so in more lists.
    std::size_t first_lists(double probes, std::uint64_t expected, std::uint64_t wanted) const {
        const auto all = static_cast<double>(all_lists_);
        const double per_row =
            static_cast<double>(expected) / static_cast<double>(std::max(kStandardLimit, wanted));
        const double lists =
            probes * std::max(1.0, all / layout_.lists) * std::sqrt(std::max(1.0, per_row));
        return static_cast<std::size_t>(std::clamp(std::round(lists), 1.0, all));
    }

    /// `has_all` means that the index has no other entries. Returns false if `target` needs no more rows.
    Result<bool> rerank(const std::vector<Candidate>& candidates, bool has_all,
                        PushTarget& target) {
        const auto bound_at = [&](std::size_t i) -> double {
            if (i == candidates.size() && has_all) return INFINITY;
            return layout_.quantizer.to_distance(
                candidates[std::min(i, candidates.size() - 1)].bound);
        };
        for (std::size_t next = 0;;) {
            // A parent that rejects rows does not know how many it needs.
            const std::uint64_t needed = std::max(target.wanted(), withheld_->released());
            const double radius = withheld_->radius_of(needed);
            if (radius <= bound_at(next)) {
                if (!TRY(withheld_->release(bound_at(next), target))) return false;
                if (next < candidates.size()) continue;
            }
            if (next == candidates.size()) return true;
            const std::uint64_t batch = std::max<std::uint64_t>(needed, next / 2);
            std::vector<std::string_view> rows;
            do {
                rows.push_back(candidates[next++].row);
            } while (next < candidates.size() && rows.size() < batch && bound_at(next) < radius);
            TRY(fetch(rows, *withheld_));
        }
    }

    Status push_withheld(RowSink& target) override { return withheld_->copy_to(target); }

    std::vector<std::string> describe_search() const override {
        return {"lists", fmt::format("Lists: searched={} total={}", lists_, all_lists_),
                fmt::format("Reranked Rows: {}", fetched_rows())};
    }

    Layout layout_;
    // State of the current run:
    std::optional<WithheldRows> withheld_;
    std::size_t lists_ = 0, all_lists_ = 0;  // the searched open lists, and all
};

}  // namespace

OperatorPtr make_list_scan(const PhysicalScan& node, ExecContext& context) {
    return std::make_unique<ListScan>(node, context);
}

}  // namespace aerolith::ivf
