#include "extensions/pg_trgm/similarity.h"

#include <algorithm>

#include "common/stop_point.h"
#include "extensions/pg_trgm/trigrams.h"
#include "types/text/utf8.h"

namespace aerolith {
namespace {

/// Three characters of 21 bits each, the first in the highest bits.
using PackedTrigram = std::uint64_t;
constexpr PackedTrigram kCharacterMask = (1 << 21) - 1;

std::vector<PackedTrigram> trigram_sequence(std::string_view text) {
    std::vector<PackedTrigram> trigrams;
    each_trigram(text, [&](std::string_view trigram) {
        PackedTrigram packed = 0;
        for (std::size_t at = 0; at < trigram.size();)
            packed = packed << 21 | next_character(trigram, at);
        trigrams.push_back(packed);
    });
    return trigrams;
}

std::vector<PackedTrigram> as_set(std::vector<PackedTrigram> trigrams) {
    WorkCounter work;
    std::ranges::sort(trigrams, work.counting(std::less()));
    trigrams.erase(std::unique(trigrams.begin(), trigrams.end()), trigrams.end());
    return trigrams;
}

float jaccard_index(std::size_t common, std::size_t left, std::size_t right) {
    return common == 0 ? 0 : static_cast<float>(common) / static_cast<float>(left + right - common);
}

/// Finds the best run greedily, as pg_trgm does: each time that the run can end, its start moves
/// forward to the place that gives the greatest similarity, and never moves back.
class RunSearch {
  public:
    RunSearch(std::string_view word, std::string_view text, bool is_strict)
        : wanted_(as_set(trigram_sequence(word))),
          sequence_(trigram_sequence(text)),
          is_strict_(is_strict) {
        const std::vector<PackedTrigram> distinct = as_set(sequence_);
        WorkCounter work;
        for (const PackedTrigram trigram : sequence_) {
            work.add();
            ids_.push_back(static_cast<std::size_t>(std::ranges::lower_bound(distinct, trigram) -
                                                    distinct.begin()));
        }
        last_.assign(distinct.size(), kNowhere);
    }

    float best() {
        float best = 0;
        WorkCounter work;
        for (std::size_t at = 0; at < sequence_.size(); ++at) {
            work.add();
            if (run_.distinct == 0 && !is_strict_ && !is_wanted(at)) {
                run_.start = at + 1;
                continue;
            }
            if (std::exchange(last_[ids_[at]], at) == kNowhere) {
                ++run_.distinct;
                run_.common += is_wanted(at);
            }
            if (is_strict_ ? (sequence_[at] & kCharacterMask) != ' ' : !is_wanted(at)) continue;
            shorten(at);
            best = std::max(best, similarity(run_));
        }
        return best;
    }

  private:
    static constexpr std::size_t kNowhere = SIZE_MAX;
    struct Run {
        std::size_t start = 0, distinct = 0, common = 0;
    };

    bool is_wanted(std::size_t at) const {
        return std::ranges::binary_search(wanted_, sequence_[at]);
    }
    bool starts_word(std::size_t at) const { return (sequence_[at] >> 21 & kCharacterMask) == ' '; }
    float similarity(const Run& run) const {
        return jaccard_index(run.common, wanted_.size(), run.distinct);
    }

    void shorten(std::size_t end) {
        stop_point();
        const std::size_t old_start = run_.start;
        for (Run shorter = run_; shorter.start <= end; ++shorter.start) {
            if ((!is_strict_ || starts_word(shorter.start)) &&
                similarity(shorter) > similarity(run_))
                run_ = shorter;
            if (last_[ids_[shorter.start]] != shorter.start) continue;
            --shorter.distinct;
            shorter.common -= is_wanted(shorter.start);
        }
        for (std::size_t at = old_start; at < run_.start; ++at)
            if (last_[ids_[at]] == at) last_[ids_[at]] = kNowhere;
    }

    const std::vector<PackedTrigram> wanted_, sequence_;
    const bool is_strict_;
    std::vector<std::size_t> ids_;   // trigram id for each position in `sequence_`
    std::vector<std::size_t> last_;  // last position in the run for each trigram id
    Run run_;
};

}  // namespace

float trigram_similarity(std::string_view left, std::string_view right) {
    const std::vector<PackedTrigram> ours = as_set(trigram_sequence(left)),
                                     theirs = as_set(trigram_sequence(right));
    const auto common = std::ranges::count_if(
        ours, [&](PackedTrigram trigram) { return std::ranges::binary_search(theirs, trigram); });
    return jaccard_index(static_cast<std::size_t>(common), ours.size(), theirs.size());
}

float word_similarity(std::string_view word, std::string_view text) {
    return RunSearch(word, text, false).best();
}

float strict_word_similarity(std::string_view word, std::string_view text) {
    return RunSearch(word, text, true).best();
}

}  // namespace aerolith
