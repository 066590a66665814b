#pragma once

#include <antlr4-runtime.h>

#include <array>
#include <atomic>
#include <memory>
#include <mutex>

#include "parser/antlr/byte_stream.h"

namespace aerolith::antlr_glue {

/// Caches ANTLR's lazily built lexer DFA in a dense transition table indexed by byte. ANTLR's own simulator takes a
/// process-wide lock twice per character, so it runs only for transitions that are not yet in the table. Thread-safe;
/// all threads share one instance.
class LexerTables {
  public:
    /// `make` is a function that constructs the generated ANTLR lexer over the stream that it is given.
    explicit LexerTables(std::unique_ptr<antlr4::Lexer> (*make)(antlr4::CharStream*));
    ~LexerTables();

    struct Match {
        std::size_t type;  ///< The token type, or 0 if no token matches.
        std::size_t end;
    };
    /// Returns the type and end offset of the longest token that starts at offset `begin`.
    Match match(std::string_view text, std::size_t begin);

  private:
    static constexpr std::size_t kColumns = 104;
    static constexpr std::size_t kMaxStates = 8192;
    static constexpr std::uint16_t kUnknown = 0;
    static constexpr std::uint16_t kNone = 1;

    class Simulator;

    std::uint16_t learn(std::string_view text, std::size_t begin, std::size_t at,
                        std::uint16_t state);
    std::uint16_t learn_locked(std::string_view text, std::size_t begin, std::size_t at,
                               std::uint16_t state);
    std::uint16_t enter(antlr4::dfa::DFAState* state);

    std::mutex mutex_;
    ByteStream input_;
    std::unique_ptr<antlr4::Lexer> lexer_;
    Simulator* simulator_ = nullptr;  ///< Owned by the lexer.
    std::atomic<std::uint16_t> start_{kUnknown};
    std::array<std::uint8_t, 256> column_{};
    std::unique_ptr<std::atomic<std::uint16_t>[]> next_;
    std::unique_ptr<std::uint16_t[]> accepts_;
    std::unique_ptr<antlr4::dfa::DFAState*[]> states_;
};

}  // namespace aerolith::antlr_glue
