#include "functions/full_text/query_reader.h"

#include <algorithm>
#include <ranges>
#include <set>

#include "types/type_parts.h"

namespace aerolith::fts {
namespace {

constexpr std::size_t kCountBytes = 4, kOffsetBytes = 4, kPositionBytes = 2;

/// Steps through the lexemes of a stored tsvector. A truncated lexeme ends it.
class StoredLexemes {
  public:
    explicit StoredLexemes(std::string_view stored)
        : wire_(TsVector::wire_form(stored)), offsets_(stored.substr(wire_.size())) {
        move_to(kCountBytes);
    }

    bool valid() const { return at_ < wire_.size(); }
    std::string_view text() const { return text_; }
    std::string_view positions() const { return positions_; }
    void next() { move_to(static_cast<std::size_t>(positions_.end() - wire_.begin())); }

    /// Advances to the first lexeme that is not below `target`.
    void seek(std::string_view target) {
        if (!valid() || text_ >= target) return;
        const auto groups = std::views::iota(std::size_t{0}, offsets_.size() / kOffsetBytes);
        const auto after = std::ranges::partition_point(
            groups, [&](std::size_t group) { return text_at(offset_of(group)) <= target; });
        if (after != groups.begin() && offset_of(after[-1]) > at_) move_to(offset_of(after[-1]));
        while (valid() && text_ < target) next();
    }

  private:
    std::size_t offset_of(std::size_t group) const {
        return std::min<std::size_t>(
            load_big<std::uint32_t>(offsets_.data() + group * kOffsetBytes), wire_.size());
    }
    std::string_view text_at(std::size_t offset) const {
        return {wire_.begin() + offset, std::find(wire_.begin() + offset, wire_.end(), '\0')};
    }
    void move_to(std::size_t offset) {
        at_ = wire_.size();
        if (offset >= wire_.size()) return;
        text_ = text_at(offset);
        const std::size_t first_position = offset + text_.size() + 1 + sizeof(std::uint16_t);
        if (first_position > wire_.size()) return;
        positions_ =
            wire_.substr(first_position, load_big<std::uint16_t>(text_.end() + 1) * kPositionBytes);
        at_ = offset;
    }

    const std::string_view wire_, offsets_;
    std::size_t at_ = 0;
    std::string_view text_, positions_;
};

}  // namespace

Status QueryReader::set_query(std::string_view bytes) {
    if (bytes.data() == bytes_.data() && bytes.size() == bytes_.size()) return {};
    query_ = TRY(TsQuery::decode(bytes));
    bytes_ = bytes;
    terms_ = query_.lexemes();
    std::set<std::string_view> prefixes;
    for (const QueryNode& node : query_.nodes)
        if (node.is_prefix) prefixes.insert(node.text);
    wanted_.clear();
    for (const QueryNode* term : terms_)
        wanted_.emplace_back(*term).is_prefix = prefixes.contains(term->text);
    return {};
}

Status QueryReader::read(std::string_view vector, bool counts) {
    if (vector.size() < kCountBytes) return truncated_binary();
    lexemes_ = load_big<std::uint32_t>(vector.data());
    length_ = 0;
    for (StoredLexemes all(vector); counts && all.valid(); all.next())
        length_ += std::max<std::size_t>(all.positions().size() / kPositionBytes, 1);
    found_.lexemes.clear();
    StoredLexemes stored(vector);
    for (const QueryNode& term : wanted_) {
        for (stored.seek(term.text); stored.valid() && term.names(stored.text()); stored.next()) {
            Lexeme& lexeme = found_.lexemes.emplace_back();
            lexeme.text = stored.text();
            for (std::size_t at = 0; at + kPositionBytes <= stored.positions().size();
                 at += kPositionBytes)
                lexeme.positions.push_back(
                    Position::of(load_big<std::uint16_t>(stored.positions().data() + at)));
        }
    }
    return {};
}

}  // namespace aerolith::fts
