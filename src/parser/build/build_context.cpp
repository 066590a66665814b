#include "parser/build/build_context.h"

#include "parser/antlr/tokenizer.h"

namespace aerolith::build {

void refuse(Error error) {
    throw antlr_glue::ParseFailure{std::move(error)};
}

void BuildContext::syntax_error(std::uint32_t token) const {
    refuse(antlr_glue::syntax_error_at(text_, tokens_[token]));
}

std::string_view BuildContext::text_between(std::uint32_t begin, std::uint32_t end) {
    std::uint32_t from = tokens_[begin].begin;
    std::uint32_t to = tokens_[end - 1].end();
    return arena_.copy(text_.substr(from, to - from));
}

const ast::Expr* BuildContext::note_literal(const ast::Expr* constant, std::uint32_t token) {
    constexpr std::size_t kMaxLiterals = 4096;
    if (literals_.size() < kMaxLiterals)
        literals_.push_back({&constant->as<ast::Constant>(), tokens_[token].begin, false});
    return constant;
}

std::span<const ParsedLiteral> BuildContext::literals() {
    if (literals_.empty()) return {};
    auto* kept = static_cast<ParsedLiteral*>(
        arena_.allocate(std::span(literals_).size_bytes(), alignof(ParsedLiteral)));
    return {kept, std::uninitialized_copy(literals_.begin(), literals_.end(), kept)};
}

void BuildContext::note_negation(const ast::Constant* constant, const ast::Constant* negative) {
    if (!literals_.empty() && literals_.back().constant == constant)
        literals_.back() = {negative, literals_.back().begin, !literals_.back().is_negated};
}

}  // namespace aerolith::build
