#pragma once

#include <antlr4-runtime.h>

#include <algorithm>
#include <string>
#include <vector>

#include "parser/antlr/token.h"

namespace aerolith::antlr_glue {

/// Thrown at the first token that the grammar does not accept. `index` is its position in the token array.
struct UnexpectedToken {
    std::uint32_t index;
};

/// Adapts an SqlToken to antlr4::Token. Provides only the type and the byte range, not the text.
class TokenView final : public antlr4::Token {
  public:
    SqlToken token;

    std::string getText() const override { return {}; }
    std::size_t getType() const override {
        return token.type == SqlToken::kEnd ? antlr4::Token::EOF : token.type;
    }
    std::size_t getLine() const override { return 1; }
    std::size_t getCharPositionInLine() const override { return token.begin; }
    std::size_t getChannel() const override { return 0; }
    std::size_t getTokenIndex() const override { return 0; }
    std::size_t getStartIndex() const override { return token.begin; }
    std::size_t getStopIndex() const override { return token.end() - 1; }
    antlr4::TokenSource* getTokenSource() const override { return nullptr; }
    antlr4::CharStream* getInputStream() const override { return nullptr; }
    std::string toString() const override { return {}; }
};

/// Adapts the tokens of one SQL text to antlr4::TokenStream. LT() and get() return a shared view that the next call
/// overwrites, which is sufficient for ANTLR's error path.
class SqlTokenStream final : public antlr4::TokenStream {
  public:
    std::vector<SqlToken> tokens;

    std::uint32_t position() const { return position_; }
    std::uint32_t type_at(std::size_t index) const {
        return tokens[std::min(index, tokens.size() - 1)].type;
    }
    std::size_t current() const { return external(tokens[position_].type); }
    void advance() { position_ += tokens[position_].type != SqlToken::kEnd; }

    void consume() override {
        advance();
        furthest_ = std::max(furthest_, position_);
    }
    /// Makes the current position the furthest one that ANTLR's prediction has reached; see furthest().
    void reset_furthest() { furthest_ = position_; }
    /// Returns the furthest position that prediction reached. If prediction fails, the syntax error is reported at that
    /// token.
    std::uint32_t furthest() const { return furthest_; }
    std::size_t LA(ssize_t k) override {
        return k > 0 ? external(type_at(position_ + static_cast<std::size_t>(k) - 1)) : 0;
    }
    antlr4::Token* LT(ssize_t k) override {
        return get(position_ + static_cast<std::size_t>(k > 0 ? k - 1 : 0));
    }
    antlr4::Token* get(std::size_t index) const override {
        view_.token = tokens[std::min(index, tokens.size() - 1)];
        return &view_;
    }
    ssize_t mark() override { return 0; }
    void release(ssize_t) override {}
    std::size_t index() override { return position_; }
    void seek(std::size_t index) override {
        position_ = static_cast<std::uint32_t>(std::min(index, tokens.size() - 1));
    }
    std::size_t size() override { return tokens.size(); }
    std::string getSourceName() const override { return "sql"; }
    antlr4::TokenSource* getTokenSource() const override { return nullptr; }
    std::string getText(const antlr4::misc::Interval&) override { return {}; }
    std::string getText() override { return {}; }
    std::string getText(antlr4::RuleContext*) override { return {}; }
    std::string getText(antlr4::Token*, antlr4::Token*) override { return {}; }

  private:
    static std::size_t external(std::uint32_t type) {
        return type == SqlToken::kEnd ? antlr4::Token::EOF : type;
    }

    std::uint32_t position_ = 0;
    std::uint32_t furthest_ = 0;
    mutable TokenView view_;
};

}  // namespace aerolith::antlr_glue
