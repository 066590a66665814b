#pragma once

#include "functions/full_text/analyzer.h"

namespace aerolith::fts {

/// Of ts_headline (PostgreSQL's manual, 12.3.4).
struct HeadlineOptions {
    std::string start = "<b>", stop = "</b>", delimiter = " ... ";
    int min_words = 15, max_words = 35, short_word = 3, max_fragments = 0;
    bool highlights_all = false;

    /// "MaxWords=7, StartSel=<<"
    static Result<HeadlineOptions> parse(std::string_view text);
};

/// The part of a text that shows best why it matches, with the query's words marked.
Result<std::string> headline(std::string_view text, const TsQuery& query,
                             const HeadlineOptions& options, const Analyzer& analyzer);

}  // namespace aerolith::fts
