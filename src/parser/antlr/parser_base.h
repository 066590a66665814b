#pragma once

#include <antlr4-runtime.h>

#include <exception>
#include <new>
#include <vector>

#include "common/arena.h"
#include "parser/antlr/token_stream.h"
#include "parser/stack_guard.h"

namespace aerolith::antlr_glue {

/// Base class of the generated parser. Its members shadow the antlr4::Parser members that generated code calls
/// unqualified, so that those calls can be inlined, and it builds SyntaxNodes instead of ANTLR's parse tree. This
/// depends on the exact output of ANTLR 4.7.2. The grammar also works with antlr4::Parser as base class, but more
/// slowly.
class ParserBase : public antlr4::Parser {
  public:
    explicit ParserBase(antlr4::TokenStream* input)
        : Parser(input), _input(static_cast<SqlTokenStream*>(input)), _errHandler{_input} {}

    /// Resets the parser to the first token and discards the nodes of the previous parse. `guard` limits the recursion
    /// depth.
    void begin(const StackGuard& guard) {
        _tracker.arena.clear();
        nodes_.clear();
        open_.clear();
        _ctx = nullptr;
        _matchedEOF = false;
        guard_ = guard;
        _input->seek(0);
    }
    const std::vector<SyntaxNode>& nodes() const { return nodes_; }

  protected:
    /// Allocates ANTLR's rule contexts. They own no resources during a successful parse, so their destructors are never
    /// run.
    struct ContextArena {
        Arena arena{64 * 1024};
        template <class T, class... Args>
        T* createInstance(Args&&... args) {
            return new (arena.allocate(sizeof(T))) T(std::forward<Args>(args)...);
        }
    };
    /// Replaces ANTLR's error strategy: throws UnexpectedToken at the first error instead of recovering.
    struct FailFast {
        SqlTokenStream* input;
        FailFast* operator->() { return this; }
        void sync(void*) {}
        void reportMatch(void*) {}
        [[noreturn]] antlr4::Token* recoverInline(void*) {
            throw UnexpectedToken{input->position()};
        }
        [[noreturn]] void recover(void*, std::exception_ptr) {
            throw UnexpectedToken{input->position()};
        }
        [[noreturn]] void reportError(void*, const antlr4::RecognitionException&) {
            throw UnexpectedToken{input->position()};
        }
    };
    template <class F>
    struct OnExit {
        F action;
        ~OnExit() { action(); }
    };
    template <class F>
    static OnExit<F> finally(F action) {
        return {action};
    }

    void setState(std::size_t state) { state_ = state; }
    std::size_t getState() const override { return state_; }
    template <class T>
    T* getInterpreter() const {
        return static_cast<T*>(_interpreter);
    }

    // enterRule() and consume() are not inlined, because the generated parser calls them in thousands of places.
    [[gnu::noinline]] void enterRule(antlr4::ParserRuleContext* context, std::size_t state,
                                     std::size_t rule) final {
        if (guard_.exceeded()) [[unlikely]]
            guard_.fail();
        state_ = state;
        _ctx = context;
        // Order matters: if either push_back throws, the enclosing rule's exitRule() must still find its own node.
        nodes_.push_back({_input->position(), 0, static_cast<std::uint16_t>(rule), true});
        open_.push_back(static_cast<std::uint32_t>(nodes_.size() - 1));
    }
    void exitRule() {
        nodes_[open_.back()].end = static_cast<std::uint32_t>(nodes_.size());
        open_.pop_back();
        state_ = _ctx->invokingState;
        _ctx = static_cast<antlr4::ParserRuleContext*>(_ctx->parent);
    }
    void enterOuterAlt(antlr4::ParserRuleContext*, std::size_t) final {}
    [[gnu::noinline]] antlr4::Token* consume() final {
        std::uint32_t at = _input->position();
        nodes_.push_back({at, static_cast<std::uint32_t>(nodes_.size() + 1),
                          static_cast<std::uint16_t>(_input->tokens[at].type), false});
        _input->advance();
        return nullptr;
    }
    antlr4::Token* match(std::size_t type) final {
        if (_input->current() != type) [[unlikely]]
            throw UnexpectedToken{_input->position()};
        return consume();
    }

    SqlTokenStream* _input;
    FailFast _errHandler;
    ContextArena _tracker;

  private:
    std::size_t state_ = static_cast<std::size_t>(-1);
    StackGuard guard_;
    std::vector<SyntaxNode> nodes_;
    std::vector<std::uint32_t> open_;
};

}  // namespace aerolith::antlr_glue
