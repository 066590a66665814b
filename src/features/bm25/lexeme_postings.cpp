#include "features/bm25/lexeme_postings.h"

#include <bit>
#include <boost/unordered/unordered_flat_map.hpp>
#include <limits>

#include "catalog/operator_classes/terms.h"
#include "catalog/text_search.h"
#include "common/stop_point.h"
#include "executor/context.h"
#include "types/array/array.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

// A frequency class is a floating-point number with five significant bits. That bounds the number of posting lists
// that a search opens for a lexeme.
constexpr unsigned kFrequencyBits = 5, kClassesOfOctave = 16, kLastFrequencyClass = 255;

char frequency_class(std::uint32_t frequency) {
    const auto bits = static_cast<unsigned>(std::bit_width(frequency));
    const unsigned shift = bits - std::min(bits, kFrequencyBits);
    return static_cast<char>(
        std::min(kLastFrequencyClass, shift * kClassesOfOctave + (frequency >> shift)));
}

}  // namespace

std::string lexeme_term_prefix(std::string_view lexeme) {
    return std::string(1, '\0').append(lexeme) + '\0';
}

double max_frequency_of_term(std::string_view term) {
    const unsigned code = static_cast<unsigned char>(term.back());
    if (code == kLastFrequencyClass) return std::numeric_limits<double>::infinity();
    const unsigned shift = std::max(code / kClassesOfOctave, 1U) - 1;
    return ((code - shift * kClassesOfOctave + 1) << shift) - 1;
}

Result<DocumentAnalyzer> DocumentAnalyzer::of(const Bm25Options& options, ExecContext& context) {
    static const Catalog nothing;
    const Catalog& catalog = context.session.catalog ? *context.session.catalog : nothing;
    const Oid oid = TRY(options.configuration(catalog));
    return DocumentAnalyzer{
        fts::Analyzer(TRY(load_configuration(oid, catalog, context.eval)), context.eval)};
}

Result<std::uint32_t> DocumentAnalyzer::read(
    std::string_view document, bool is_array,
    const std::function<void(const std::string&)>& visit) const {
    std::uint32_t length = 0;
    WorkCounter work;
    const fts::Analyzer::Visitor visit_stems = [&](std::span<const fts::Token>, fts::Stems* stems) {
        work.add();
        if (!stems) return;
        for (const fts::Stem& stem : *stems) {
            if (stem.text.empty()) continue;
            visit(stem.text);
            ++length;
        }
    };
    if (!is_array) {
        TRY(analyzer.read(document, visit_stems));
        return length;
    }
    const ArrayView array(document);
    for (ArrayView::Cursor element = array.elements(); element.next();)
        if (!element.is_null())
            TRY(analyzer.read(element.datum().as<std::string_view>(), visit_stems));
    return length;
}

bool has_array_documents(const IndexDescriptor& index) {
    return type_info(base_type(index.columns[0].type).oid).is_array();
}

Result<TermFunction> make_bm25_terms(const IndexDescriptor& index, ExecContext& context) {
    using Frequencies = boost::unordered_flat_map<std::string, std::uint32_t>;
    DocumentAnalyzer analyzer = TRY(DocumentAnalyzer::of(Bm25Options::of(index), context));
    return TermFunction([analyzer = std::move(analyzer), is_array = has_array_documents(index)](
                            Datum document, TermList& out) -> Status {
        constexpr std::size_t kUsualLexemes = 64;
        Frequencies frequencies(kUsualLexemes);
        frequencies[std::string()] = 1;
        const std::uint32_t length =
            TRY(analyzer.read(document.as<std::string_view>(), is_array,
                              [&](const std::string& lexeme) { ++frequencies[lexeme]; }));
        append_big(out.row, length);
        std::string term;
        for (const auto& [lexeme, frequency] : frequencies)
            out.add(((term = lexeme) += '\0') += frequency_class(frequency));
        return {};
    });
}

}  // namespace aerolith
