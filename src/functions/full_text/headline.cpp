#include "functions/full_text/headline.h"

#include "common/stop_point.h"
#include "functions/full_text/match.h"

namespace aerolith::fts {
namespace {

class Headline {
  public:
    Headline(const TsQuery& query, const HeadlineOptions& options)
        : query_(query), options_(options) {}

    /// See Analyzer::Visitor.
    void add(std::span<const Token> tokens, const Stems* stems) {
        using enum TokenKind;
        std::vector<Lexeme> hits;
        position_ += stems != nullptr;
        for (std::size_t i = 0; stems && i < stems->size(); ++i) {
            const Stem& stem = (*stems)[i];
            position_ += stem.follows;
            if (std::ranges::any_of(query_.nodes,
                                    [&](const QueryNode& node) { return node.names(stem.text); }))
                hits.push_back({stem.text, {Position{position_}}});
        }
        for (const Token& token : tokens) {
            Piece piece{token, token.kind == kBlank ? std::vector<Lexeme>() : hits};
            piece.is_hit = !piece.hits.empty();
            piece.is_word = token.kind != kBlank && token.kind != kTag && !token.has_parts();
            const bool is_number =
                token.kind == kScientific || token.kind == kVersion || token.kind >= kDecimal;
            piece.may_end =
                piece.is_hit || (piece.is_word && token.kind != kProtocol && !is_number &&
                                 std::ssize(token.text) > options_.short_word);
            pieces_.push_back(std::move(piece));
        }
    }

    std::string text() {
        if (options_.max_fragments != 0)
            show_fragments();
        else if (options_.highlights_all)
            show({0, size() - 1});
        else
            show_best();
        if (std::ranges::none_of(pieces_, &Piece::is_shown))
            show(from(0, size() - 1, options_.min_words));
        std::string out;
        bool has_begun = false;
        for (int i = 0; i < size(); ++i) {
            const Piece& piece = at(i);
            if (!piece.is_shown) continue;
            if (std::exchange(has_begun, true) && !at(i - 1).is_shown) out += options_.delimiter;
            if (piece.token.has_parts()) continue;
            if (piece.is_hit) out += options_.start;
            out += piece.token.kind == TokenKind::kTag && !options_.highlights_all
                       ? " "
                       : piece.token.text;
            if (piece.is_hit) out += options_.stop;
        }
        return out;
    }

  private:
    struct Piece {
        Token token;
        std::vector<Lexeme> hits;  // the token's lexemes that occur in the query
        bool is_hit = false, is_word = false, may_end = false, is_shown = false;
    };
    /// An inclusive range of indexes into `pieces_`.
    struct Range {
        int first, last;
        int words = 0, hits = 0;
    };

    int size() const { return static_cast<int>(pieces_.size()); }
    Piece& at(int i) { return pieces_[static_cast<std::size_t>(i)]; }
    void count(Range& range, int i, int sign) {
        range.words += sign * at(i).is_word;
        range.hits += sign * at(i).is_hit;
    }
    void show(Range range) {
        for (int i = range.first; i <= range.last; ++i) at(i).is_shown = true;
    }
    /// Returns the range from `first` to `last`, cut off after `words` words.
    Range from(int first, int last, int words) {
        Range range{first, first - 1};
        while (range.last < last && range.words < words) count(range, ++range.last, 1);
        return range;
    }

    /// Returns the shortest matching range that starts at each query word, except for very long ranges.
    std::vector<Range> covers() {
        const double longest =
            std::max(options_.max_words * 10.0, 100.0) * std::max(options_.max_fragments, 1);
        TsQuery query = query_;
        for (QueryNode& node : query.nodes) node.weights = 0;
        std::vector<Range> all;
        for (int first = 0; first < size(); ++first) {
            TsVector words;
            for (int last = first; at(first).is_hit && last < size() && last - first < longest;
                 ++last) {
                if (!at(last).is_hit) continue;
                std::ranges::copy(at(last).hits, std::back_inserter(words.lexemes));
                words.normalise();
                if (!matches(words, query)) continue;
                all.push_back({first, last});
                break;
            }
        }
        return all;
    }

    /// Extends or shortens `cover` to the requested length, ending at a suitable word.
    Range fitted(Range cover) {
        Range range = from(cover.first, cover.last, options_.max_words);
        if (range.words >= options_.max_words) {
            for (int i = std::min(range.last + 1, cover.last);
                 range.words > options_.min_words && !at(i).may_end; range.last = --i)
                count(range, i, -1);
            return range;
        }
        auto ends_at = [&](int i) {
            return range.words >= options_.max_words ||
                   (at(i).may_end && range.words >= options_.min_words);
        };
        while (range.last + 1 < size() && !ends_at(range.last)) count(range, ++range.last, 1);
        if (range.words >= options_.min_words) return range;
        while (range.first > 0 && !ends_at(range.first)) count(range, --range.first, 1);
        return range;
    }
    void show_best() {
        Range best{0, -1};
        std::tuple<bool, int, bool> best_merit{false, -1, false};
        for (const Range& cover : covers()) {
            stop_point();
            const Range range = fitted(cover);
            const std::tuple merit{range.last >= cover.last, range.hits, at(range.last).may_end};
            if (merit > best_merit) best = range, best_merit = merit;
        }
        show(best);
    }

    /// Splits the covers into fragments of at most MaxWords words that begin and end with a query word.
    std::vector<Range> fragments() {
        std::vector<Range> all;
        for (const Range& cover : covers()) {
            for (int first = cover.first; first <= cover.last; first = all.back().last + 1) {
                while (!at(first).is_hit) ++first;
                Range range = from(first, cover.last, options_.max_words);
                range.last = std::min(range.last + 1, cover.last);
                while (!at(range.last).is_hit) count(range, range.last--, -1);
                all.push_back(range);
            }
        }
        return all;
    }
    /// Moves one end outward until the range has `words` words, then back to a suitable boundary word.
    void stretch(Range& range, int& end, int step, int words) {
        auto is_free = [&](int i) { return i >= 0 && i < size() && !at(i).is_shown; };
        while (range.words < words && is_free(end + step)) count(range, end += step, 1);
        for (; !at(end).may_end; end -= step) count(range, end, -1);
    }
    void show_fragments() {
        std::vector<Range> left = fragments();
        for (int shown = 0; shown < options_.max_fragments && !left.empty(); ++shown) {
            stop_point();
            Range best = std::ranges::min(
                left, {}, [](const Range& range) { return std::pair(-range.hits, range.words); });
            stretch(best, best.first, -1, best.words + (options_.max_words - best.words) / 2);
            stretch(best, best.last, 1, options_.max_words);
            show(best);
            std::erase_if(left, [&](const Range& range) {
                return range.first <= best.last && range.last >= best.first;
            });
        }
    }

    const TsQuery& query_;
    const HeadlineOptions& options_;
    std::vector<Piece> pieces_;
    int position_ = 0;
};

}  // namespace

Result<std::string> headline(std::string_view text, const TsQuery& query,
                             const HeadlineOptions& options, const Analyzer& analyzer) {
    Headline made(query, options);
    TRY(analyzer.read(text, std::bind_front(&Headline::add, &made)));
    return made.text();
}

}  // namespace aerolith::fts
