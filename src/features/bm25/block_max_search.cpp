#include "features/bm25/block_max_search.h"

#include <cmath>
#include <deque>
#include <numeric>
#include <queue>

#include "common/short_bytes.h"
#include "common/stop_point.h"
#include "executor/inverted/posting_reader.h"

namespace aerolith {
namespace {

/// The postings of one lexeme with one frequency class, in one part of an index.
struct FrequencyList {
    const PostingPart* part;
    std::string term;
    std::size_t lexeme;     ///< its position in Bm25Scorer::lexemes()
    double frequency;       ///< an upper bound
    double estimated_size;  ///< of this class in all parts
};

struct FrequencyCursor {
    FrequencyCursor(const FrequencyList& of, ExecContext& context)
        : list(of), postings(*of.part, of.term, context) {}

    /// Returns whether the list has `row`. REQUIRES: the rows of the calls ascend.
    Result<bool> has(std::string_view row) {
        if (!has_ended && compare_short(postings.row(), row) < 0)
            has_ended = !TRY(postings.next_from(row));
        return !has_ended && equal_short(postings.row(), row);
    }

    const FrequencyList& list;
    PostingReader postings;
    bool has_ended = false;
};

/// Visits the documents in the order of their postings, that is, by ascending length. The longest lists become
/// non-essential as soon as a document that is only in such lists cannot enter the result. Only the essential lists
/// propose documents; the others are searched for those, and skip all other postings. The threshold only rises and the
/// scores of the blocks only fall, so a list never becomes essential again.
class BlockMaxSearch {
  public:
    BlockMaxSearch(const Bm25Scorer& scorer, std::size_t count)
        : scorer_(scorer),
          count_(count),
          non_essential_(scorer.lexemes().size()),
          block_maxima_(non_essential_.size()) {}

    Result<std::vector<ScoredRow>> run(std::span<const FrequencyList> lists, ExecContext& context) {
        for (const FrequencyList& list : lists) {
            FrequencyCursor& cursor = cursors_.emplace_back(list, context);
            cursor.has_ended = !TRY(cursor.postings.next());
            if (!cursor.has_ended) essential_.push(&cursor);
        }
        for (std::string row; !essential_.empty();) {
            work_.add(block_maxima_.size());
            row = essential_.top()->postings.row();
            if (row.size() <= kDocumentLengthBytes) return corrupt_postings();
            if (const std::uint32_t length = document_length_of_row(row); length != length_)
                enter_block(length);
            if (std::exchange(may_have_fewer_essential_, false) && shrink_essential()) continue;
            TRY(read_essential(row));
            if (TRY(search_non_essential(row))) offer(row);
        }
        std::sort_heap(best_.begin(), best_.end(), is_better);
        return std::move(best_);
    }

  private:
    using IsAfter = decltype([](const FrequencyCursor* left, const FrequencyCursor* right) {
        return compare_short(left->postings.row(), right->postings.row()) > 0;
    });
    static bool is_better(const ScoredRow& left, const ScoredRow& right) {
        return left.score > right.score;
    }
    static double sum_of(const std::vector<double>& scores) {
        return std::accumulate(scores.begin(), scores.end(), 0.0);
    }
    /// Returns the score of the list's block of the current length.
    double block_score(const FrequencyCursor& cursor) const {
        return scorer_.term_score(cursor.list.lexeme, cursor.list.frequency, saturation_);
    }

    void enter_block(std::uint32_t length) {
        length_ = length;
        saturation_ = scorer_.saturation(length);
        for (std::size_t i = 0; i < block_maxima_.size(); ++i)
            if (!non_essential_[i].empty())
                block_maxima_[i] = block_score(*non_essential_[i].back());
        may_have_fewer_essential_ = true;
    }

    /// Returns true if any list has become non-essential.
    bool shrink_essential() {
        const std::size_t before = first_essential_;
        for (; first_essential_ < cursors_.size(); ++first_essential_) {
            work_.add(block_maxima_.size());
            FrequencyCursor& cursor = cursors_[first_essential_];
            if (cursor.has_ended) continue;
            double& maximum = block_maxima_[cursor.list.lexeme];
            const double lower = std::exchange(maximum, block_score(cursor));
            if (sum_of(block_maxima_) > threshold_) {
                maximum = lower;
                break;
            }
            non_essential_[cursor.list.lexeme].push_back(&cursor);
        }
        if (first_essential_ == before) return false;
        essential_ = {};
        for (std::size_t i = first_essential_; i < cursors_.size(); ++i)
            if (!cursors_[i].has_ended) essential_.push(&cursors_[i]);
        // A lexeme with a high maximum is the most likely to exclude a document.
        search_order_.resize(block_maxima_.size());
        std::iota(search_order_.begin(), search_order_.end(), 0);
        std::ranges::sort(search_order_, std::greater(),
                          [&](std::size_t lexeme) { return block_maxima_[lexeme]; });
        return true;
    }

    /// Sets `scores_` to an upper bound for each lexeme, and moves the essential lists past `row`.
    Status read_essential(std::string_view row) {
        scores_ = block_maxima_;
        is_known_.assign(scores_.size(), false);
        while (!essential_.empty() && equal_short(essential_.top()->postings.row(), row)) {
            FrequencyCursor& cursor = *essential_.top();
            essential_.pop();
            const std::size_t lexeme = cursor.list.lexeme;
            scores_[lexeme] = std::max(scores_[lexeme], block_score(cursor));
            is_known_[lexeme] = true;
            cursor.has_ended = !TRY(cursor.postings.next());
            if (!cursor.has_ended) essential_.push(&cursor);
        }
        return {};
    }

    /// Lowers `scores_` to the scores of the postings of `row`. Returns false as soon as their sum is too low.
    Result<bool> search_non_essential(std::string_view row) {
        constexpr double kMaxRoundingError = 1e-10;
        double bound = sum_of(scores_);
        if (bound <= threshold_) return false;
        bound *= 1 + kMaxRoundingError;
        for (const std::size_t lexeme : search_order_) {
            if (is_known_[lexeme]) continue;
            const std::vector<FrequencyCursor*>& lists = non_essential_[lexeme];
            for (std::size_t left = lists.size(); left > 0 && !TRY(lists[left - 1]->has(row));) {
                const double lower = --left > 0 ? block_score(*lists[left - 1]) : 0;
                bound -= std::exchange(scores_[lexeme], lower) - lower;
                if (bound <= threshold_) return false;
            }
        }
        return true;
    }

    void offer(std::string_view row) {
        const double score = sum_of(scores_);
        if (score <= threshold_) return;
        if (best_.size() == count_) {
            std::pop_heap(best_.begin(), best_.end(), is_better);
            best_.pop_back();
        }
        best_.push_back({score, std::string(row.substr(kDocumentLengthBytes))});
        std::push_heap(best_.begin(), best_.end(), is_better);
        if (best_.size() < count_) return;
        threshold_ = best_.front().score;
        may_have_fewer_essential_ = true;
    }

    const Bm25Scorer& scorer_;
    const std::size_t count_;
    WorkCounter work_;
    std::vector<ScoredRow> best_;  // a heap, with the lowest score in front
    double threshold_ = 0;         // the score that a document must exceed

    std::deque<FrequencyCursor> cursors_;  // the non-essential ones come first
    std::size_t first_essential_ = 0;
    bool may_have_fewer_essential_ = false;
    std::priority_queue<FrequencyCursor*, std::vector<FrequencyCursor*>, IsAfter> essential_;
    /// For each lexeme, in ascending order of frequency.
    std::vector<std::vector<FrequencyCursor*>> non_essential_;
    std::vector<std::size_t> search_order_;  // of the lexemes

    // The current block:
    std::optional<std::uint32_t> length_;
    double saturation_ = 0;
    std::vector<double> block_maxima_;  // for each lexeme, of its non-essential lists
    // The current document, for each lexeme:
    std::vector<double> scores_;
    std::vector<std::uint8_t> is_known_;
};

/// Returns the lists of the scorer's lexemes, those that are probably longest first. Those of one lexeme are in
/// ascending order of frequency. They point into `index`.
Result<std::vector<FrequencyList>> find_frequency_lists(const Bm25Scorer& scorer,
                                                        const PostingParts& index,
                                                        ExecContext& context) {
    std::vector<FrequencyList> lists;
    const CorpusCounts& counts = scorer.counts();
    for (std::size_t lexeme = 0; lexeme < scorer.lexemes().size(); ++lexeme) {
        // Assume that the number of documents falls geometrically with the frequency, more slowly for a common word.
        const auto documents = static_cast<double>(counts.document_frequencies[lexeme] + 1);
        const double ratio = 0.1 + 0.5 * documents / static_cast<double>(counts.documents + 1);
        const std::string prefix = lexeme_term_prefix(scorer.lexemes()[lexeme]);
        for (const PostingPart& part : index.parts) {
            PostingReader postings(part, prefix, context);
            for (bool found = TRY(postings.next()); found; found = TRY(postings.next_term())) {
                const std::string_view term = postings.term();
                const double size =
                    documents * std::pow(ratio, static_cast<unsigned char>(term.back()) - 1);
                lists.push_back(
                    {&part, std::string(term), lexeme, max_frequency_of_term(term), size});
            }
        }
    }
    std::ranges::stable_sort(lists, std::greater(), &FrequencyList::estimated_size);
    return lists;
}

}  // namespace

Result<std::vector<ScoredRow>> find_top_documents(const Bm25Scorer& scorer,
                                                  const PostingParts& index, std::size_t count,
                                                  ExecContext& context) {
    const std::vector<FrequencyList> lists = TRY(find_frequency_lists(scorer, index, context));
    return BlockMaxSearch(scorer, count).run(lists, context);
}

}  // namespace aerolith
