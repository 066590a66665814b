#include "types/full_text/tsvector.h"

#include "common/stop_point.h"
#include "types/full_text/lexeme_text.h"

namespace aerolith::fts {
namespace {

/// Returns the size of the lexemes and positions in PostgreSQL's format, which determines its size limit and sort
/// order.
std::size_t postgres_bytes(const TsVector& vector) {
    std::size_t bytes = 0;
    for (const Lexeme& lexeme : vector.lexemes) {
        bytes += lexeme.text.size();
        if (!lexeme.positions.empty()) bytes += bytes % 2 + 2 + 2 * lexeme.positions.size();
    }
    return bytes;
}

Status read_positions(TextReader& in, Lexeme& lexeme) {
    do {
        const std::optional<int> at = in.number();
        if (!at) return in.failure();
        if (*at == 0) return in.failure("wrong position info");
        while (in.take('D') || in.take('d')) continue;  // as if there were no weight yet
        lexeme.positions.push_back({*at, in.take('*') ? 3 : in.weight().value_or(0)});
    } while (in.take(','));
    return in.rest.empty() || is_space(in.rest[0]) ? Status() : in.failure();
}

}  // namespace

Result<TsVector> TsVector::parse(std::string_view text) {
    TsVector vector;
    for (TextReader in("tsvector", text); in.skip_spaces(); stop_point()) {
        vector.lexemes.push_back({TRY(in.lexeme(""))});
        if (in.take(':')) TRY(read_positions(in, vector.lexemes.back()));
    }
    return vector;
}

std::string_view TsVector::wire_form(std::string_view stored) {
    const std::size_t count = stored.size() < 4 ? 0 : load_big<std::uint32_t>(stored.data());
    const std::size_t offsets = count == 0 ? 0 : (count - 1) / kLexemesPerGroup;
    return stored.substr(0, stored.size() - std::min(stored.size(), 4 * offsets));
}

Result<TsVector> TsVector::from_wire(std::string_view bytes) {
    WireReader in{bytes};
    TsVector vector;
    const auto count = TRY(in.number<std::uint32_t>());
    if (count > bytes.size() / 4) return truncated_binary();
    vector.lexemes.resize(count);
    for (Lexeme& lexeme : vector.lexemes) {
        lexeme.text = TRY(in.lexeme());
        for (int left = TRY(in.number<std::uint16_t>()); left > 0; --left)
            lexeme.positions.push_back(Position::of(TRY(in.number<std::uint16_t>())));
    }
    if (!in.rest.empty()) return invalid_binary();
    return vector;
}

void TsVector::normalise(std::size_t max_positions) {
    std::map<std::string, std::map<int, int>> weights;
    for (Lexeme& lexeme : lexemes) {
        stop_point();
        std::map<int, int>& known = weights[std::move(lexeme.text)];
        for (const Position& position : lexeme.positions) {
            int& weight = known[std::clamp(position.at, 1, kMaxPosition)];
            weight = std::max(weight, position.weight);
        }
    }
    lexemes.clear();
    for (const auto& [text, positions] : weights) {
        lexemes.push_back({text});
        for (auto [at, weight] : positions)
            if (lexemes.back().positions.size() < max_positions)
                lexemes.back().positions.push_back({at, weight});
    }
}

Status TsVector::encode(std::string& out) {
    constexpr std::size_t kMaxBytes = (1 << 20) - 1;
    normalise();
    if (const std::size_t bytes = postgres_bytes(*this); bytes > kMaxBytes)
        return error(SqlState::kProgramLimitExceeded,
                     "string is too long for tsvector ({} bytes, max {} bytes)", bytes, kMaxBytes);
    const std::size_t start = out.size();
    std::string offsets;
    append_big(out, static_cast<std::uint32_t>(lexemes.size()));
    for (std::size_t number = 0; const Lexeme& lexeme : lexemes) {
        if (number > 0 && number % kLexemesPerGroup == 0)
            append_big(offsets, static_cast<std::uint32_t>(out.size() - start));
        ++number;
        if (lexeme.text.size() > kMaxLexemeBytes)
            return error(SqlState::kProgramLimitExceeded,
                         "word is too long ({} bytes, max {} bytes)", lexeme.text.size(),
                         kMaxLexemeBytes);
        (out += lexeme.text) += '\0';
        append_big(out, static_cast<std::uint16_t>(lexeme.positions.size()));
        for (auto [at, weight] : lexeme.positions)
            append_big(out, static_cast<std::uint16_t>(weight << Position::kWeightShift | at));
    }
    out += offsets;
    return {};
}

void TsVector::print(std::string& out) const {
    for (const Lexeme& lexeme : lexemes) {
        if (&lexeme != lexemes.data()) out += ' ';
        print_lexeme(lexeme.text, out);
        char before = ':';
        for (auto [at, weight] : lexeme.positions) {
            (out += std::exchange(before, ',')) += std::to_string(at);
            if (weight) out += "DCBA"[weight];
        }
    }
}

void TsVector::encode_key(std::string& out) const {
    append_big(out, static_cast<std::uint32_t>(postgres_bytes(*this) + 4 * lexemes.size()));
    append_big(out, static_cast<std::uint32_t>(lexemes.size()));
    for (const Lexeme& lexeme : lexemes) {
        ((out += static_cast<char>(lexeme.positions.empty())) += lexeme.text) += '\0';
        append_big(out, static_cast<std::uint16_t>(~lexeme.positions.size()));
        for (auto [at, weight] : lexeme.positions)
            append_big(out, static_cast<std::uint16_t>(~(at << 2 | weight)));
    }
}

std::span<const Lexeme> TsVector::find(std::string_view text, bool is_prefix) const {
    auto compared = [&](const Lexeme& lexeme) {
        return std::string_view(lexeme.text).substr(0, is_prefix ? text.size() : text.npos);
    };
    return {std::ranges::lower_bound(lexemes, text, {}, compared),
            std::ranges::upper_bound(lexemes, text, {}, compared)};
}

}  // namespace aerolith::fts
