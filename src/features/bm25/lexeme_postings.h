#pragma once

#include "catalog/index_kind.h"
#include "common/bytes.h"
#include "features/bm25/index_options.h"
#include "functions/full_text/analyzer.h"

// The postings of a bm25 index are those of an inverted index (executor/inverted/posting_keys.h), with these terms and
// rows. This is an on-disk format: never change it.
//
//   term = 00 lexeme 00 frequency_class (u8)     every document also has the empty lexeme, once
//   row  = document_length (u32 BE) row_key      the length counts lexemes with their repetitions
//
// A BM25 score depends only on the frequencies and the length. The postings of one term with one length are therefore
// a block in which all have the same score, and the scores of a term's blocks descend.
namespace aerolith {

inline constexpr std::size_t kDocumentLengthBytes = sizeof(std::uint32_t);

/// Returns the common prefix of the terms of `lexeme`.
std::string lexeme_term_prefix(std::string_view lexeme);
/// REQUIRES: `term` has at least three bytes.
inline std::string_view lexeme_of_term(std::string_view term) {
    return term.substr(1, term.size() - 3);
}
/// Returns the highest frequency that a posting of `term` can stand for. It is exact below 32, and may be infinite.
double max_frequency_of_term(std::string_view term);
/// REQUIRES: `row` has at least kDocumentLengthBytes.
inline std::uint32_t document_length_of_row(std::string_view row) {
    return load_big<std::uint32_t>(row.data());
}

/// Splits documents into lexemes.
struct DocumentAnalyzer {
    fts::Analyzer analyzer;

    /// Fails with 42704 if the configuration does not exist. `context.eval` must outlive the result.
    static Result<DocumentAnalyzer> of(const Bm25Options& options, ExecContext& context);

    /// Calls `visit` for each occurrence of a lexeme in a string, or in an array of strings. Returns their number.
    Result<std::uint32_t> read(std::string_view document, bool is_array,
                               const std::function<void(const std::string& lexeme)>& visit) const;
};

/// Returns whether the documents of a bm25 index are arrays.
bool has_array_documents(const IndexDescriptor& index);

/// Implements IndexKind::make_terms.
Result<TermFunction> make_bm25_terms(const IndexDescriptor& index, ExecContext& context);

}  // namespace aerolith
