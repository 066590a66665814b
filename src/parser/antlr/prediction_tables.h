#pragma once

#include <antlr4-runtime.h>

#include <atomic>
#include <memory>
#include <mutex>
#include <vector>

#include "parser/antlr/token_stream.h"

namespace aerolith::antlr_glue {

/// Caches ANTLR's lazily built prediction DFAs in dense tables, for the parser decisions that need more than one token
/// of lookahead. Thread-safe; all threads share one instance. Lookups take no lock, and a miss runs ANTLR's own
/// prediction under `mutex_`.
class PredictionTables {
  public:
    PredictionTables(std::size_t decisions, std::size_t token_types);

    /// Returns a new prediction simulator that uses these tables, to replace `stock`, ANTLR's default simulator in
    /// `parser`. The parser takes ownership of the result.
    antlr4::atn::ParserATNSimulator* attach(antlr4::Parser* parser,
                                            antlr4::atn::ParserATNSimulator* stock);

  private:
    using State = antlr4::dfa::DFAState;
    using Row = std::atomic<State*>;
    static constexpr std::size_t kMaxStates = 512;
    struct Decision {
        std::atomic<State*> start{nullptr};
        std::array<std::atomic<Row*>, kMaxStates> rows{};
        ~Decision();
    };
    class Simulator;

    Row* row(Decision& decision, int state);

    std::mutex mutex_;
    std::size_t columns_;
    std::vector<std::unique_ptr<Decision>> decisions_;
};

}  // namespace aerolith::antlr_glue
