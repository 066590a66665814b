#include "parser/build/shape_finder.h"

#include <cctype>

#include "common/number_spelling.h"
#include "sql_symbols.h"

namespace aerolith::build {
namespace {

/// FNV-1a.
struct Fingerprint {
    void add(std::uint64_t value) { hash = (hash ^ value) * 0x100000001b3; }
    void add_token(std::uint32_t type, std::string_view text) {
        add(type + 256);
        if (type >= sql::K_ABORT && type <= sql::K_ZONE) return;
        const bool has_case = text.find('"') != std::string_view::npos;
        for (const unsigned char c : text) add(!has_case && c >= 'A' && c <= 'Z' ? c + 32 : c);
    }

    std::uint64_t hash = 0xcbf29ce484222325;
};

bool is_number_token(std::uint32_t type) {
    return type == sql::INTEGER || type == sql::NUMERIC;
}

bool is_value_word(std::uint32_t type) {
    return type == sql::K_TRUE || type == sql::K_FALSE || type == sql::K_NULL;
}

/// Returns the length of the code at the start of a DO block's string that cannot contain a literal. That part tells the
/// blocks apart; the rest is treated as one constant, because it may hold a password.
std::size_t code_before_literals(std::string_view quoted) {
    if (!quoted.starts_with('$')) return 0;
    const std::size_t tag = quoted.find('$', 1) + 1;
    for (std::size_t at = tag; at + tag < quoted.size(); ++at) {
        const auto c = static_cast<unsigned char>(quoted[at]),
                   before = static_cast<unsigned char>(quoted[at - 1]);
        if (c == '\'' || c == '$' || (std::isdigit(c) && !std::isalnum(before) && before != '_'))
            return at;
    }
    return quoted.size();
}

}  // namespace

bool ShapeFinder::keeps_numbers(std::uint32_t node) const {
    if (is_rule(node, sql::RuleTypeName) || is_rule(node, sql::RuleTypeModifiers)) return true;
    const bool is_item = is_rule(node, sql::RuleSortItem) || is_rule(node, sql::RuleGroupItem);
    // A bare integer item has exactly three descendants: an expression, a primary and a token.
    return is_item && nodes_[node + 1].end == node + 4 && type_at(node) == sql::INTEGER;
}

bool ShapeFinder::is_sign(std::uint32_t terminal) const {
    constexpr std::uint32_t kBeforeOperand[] = {
        sql::LP,     sql::LB,     sql::COMMA,     sql::EQ,    sql::LT,     sql::GT,      sql::LE,
        sql::GE,     sql::NE,     sql::PLUS,      sql::MINUS, sql::STAR,   sql::SLASH,   sql::OP,
        sql::K_WHEN, sql::K_THEN, sql::K_BETWEEN, sql::K_AND, sql::K_ELSE, sql::K_SELECT};
    return type_at(terminal) == sql::MINUS && is_rule(terminal + 1, sql::RulePrimary) &&
           is_number_token(type_at(terminal + 1)) &&
           std::ranges::count(kBeforeOperand, tokens_[nodes_[terminal].token - 1].type) > 0;
}

StatementShape ShapeFinder::find(std::string_view text, std::uint32_t statement, Arena& arena) {
    StatementShape shape;
    Fingerprint fingerprint;
    constants_.clear();
    const std::uint32_t origin = tokens_[nodes_[statement].token].begin;
    std::uint32_t kept_to = 0, explained = 0;
    for (std::uint32_t node = statement; node < nodes_[statement].end; ++node) {
        if (nodes_[node].is_rule) {
            if (is_rule(node, sql::RuleExplainable)) explained = node;
            if (keeps_numbers(node)) kept_to = std::max(kept_to, nodes_[node].end);
            continue;
        }
        std::uint32_t begin = tokens_[nodes_[node].token].begin - origin;
        if (node >= kept_to && is_sign(node)) node += 2;
        const SqlToken& token = tokens_[nodes_[node].token];
        const std::string_view word = text.substr(token.begin, token.length);
        if (token.type == sql::STRING && type_at(statement) == sql::K_DO) {
            const std::size_t code = code_before_literals(word);
            fingerprint.add_token(token.type, word.substr(0, code));
            if (code == word.size()) continue;
            begin += static_cast<std::uint32_t>(code);
        }
        const bool is_constant = token.type == sql::STRING || token.type == sql::BIT_STRING ||
                                 (node >= kept_to && is_rule(node - 1, sql::RulePrimary) &&
                                  (is_number_token(token.type) || is_value_word(token.type)));
        if (is_constant && begin < StatementShape::kShownBytes)
            constants_.push_back({begin, token.end() - origin});
        if (token.type == sql::PARAM)
            shape.parameters =
                std::max(shape.parameters, number_or_zero<std::uint32_t>(word.substr(1)));
        if (is_constant || token.type == sql::PARAM)
            fingerprint.add(0);
        else
            fingerprint.add_token(token.type, word);
    }
    shape.fingerprint = std::max<std::uint64_t>(fingerprint.hash, 1);
    if (!constants_.empty()) {
        auto* kept = static_cast<StatementShape::Constant*>(
            arena.allocate(std::span(constants_).size_bytes()));
        shape.constants = {kept,
                           std::uninitialized_copy(constants_.begin(), constants_.end(), kept)};
    }
    if (explained != 0) shape.explained_fingerprint = find(text, explained + 1, arena).fingerprint;
    return shape;
}

}  // namespace aerolith::build
