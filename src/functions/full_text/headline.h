#pragma once

#include "functions/full_text/analyzer.h"

namespace aerolith::fts {

/// The options of ts_headline() (PostgreSQL manual, section 12.3.4).
struct HeadlineOptions {
    std::string start = "<b>", stop = "</b>", delimiter = " ... ";
    int min_words = 15, max_words = 35, short_word = 3, max_fragments = 0;
    bool highlights_all = false;

    /// Parses an option list such as "MaxWords=7, StartSel=<<". Fails with 42601 for bad syntax and with 22023 for an
    /// unknown option or an out-of-range value.
    static Result<HeadlineOptions> parse(std::string_view text);
};

/// Implements ts_headline(): returns the excerpt of `text` that best matches `query`, with the query's words
/// highlighted.
Result<std::string> headline(std::string_view text, const TsQuery& query,
                             const HeadlineOptions& options, const Analyzer& analyzer);

}  // namespace aerolith::fts
