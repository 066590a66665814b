#include "functions/full_text/query_reader.h"

#include "types/type_parts.h"

namespace aerolith::fts {

Status QueryReader::set_query(std::string_view bytes) {
    if (bytes.data() == bytes_.data() && bytes.size() == bytes_.size()) return {};
    query_ = TRY(TsQuery::decode(bytes));
    bytes_ = bytes;
    terms_ = query_.lexemes();
    may_begin_ = {};
    last_begin_ = 0;
    for (const QueryNode* term : terms_) {
        const auto first = static_cast<unsigned char>(term->text.c_str()[0]);
        if (first == 0) may_begin_.fill(true);
        may_begin_[first] = true;
        last_begin_ = std::max<unsigned char>(last_begin_, first == 0 ? UCHAR_MAX : first);
    }
    return {};
}

Status QueryReader::read(std::string_view vector, bool counts) {
    // With more query nodes than this, testing them all costs as much as decoding the lexeme.
    constexpr std::size_t kMaxAsked = 16;
    constexpr std::size_t kCountBytes = 4, kPositionBytes = 2;
    if (vector.size() < kCountBytes) return truncated_binary();
    lexemes_ = load_big<std::uint32_t>(vector.data());
    length_ = 0;
    found_.lexemes.clear();
    for (const char *at = vector.data() + kCountBytes, *end = vector.end(); at < end;) {
        const auto first = static_cast<unsigned char>(*at);
        if (first > last_begin_ && !counts) break;
        const std::string_view text(at, std::find(at, end, '\0'));
        if (end - text.end() < 3) return truncated_binary();
        const std::size_t count = load_big<std::uint16_t>(text.end() + 1);
        const char* positions = text.end() + 3;
        if (static_cast<std::size_t>(end - positions) < count * kPositionBytes)
            return truncated_binary();
        at = positions + count * kPositionBytes;
        length_ += std::max<std::size_t>(count, 1);
        auto names_it = [&](const QueryNode& node) { return node.names(text); };
        if (!may_begin_[first] ||
            (query_.nodes.size() <= kMaxAsked && std::ranges::none_of(query_.nodes, names_it)))
            continue;
        Lexeme& lexeme = found_.lexemes.emplace_back();
        lexeme.text = text;
        for (; positions < at; positions += kPositionBytes)
            lexeme.positions.push_back(Position::of(load_big<std::uint16_t>(positions)));
    }
    return {};
}

}  // namespace aerolith::fts
