// Lines: a query, a text, and behind them an affix file, which serves as words and phrases too. Bytes
// from 128 on stand for words.
#include "functions/full_text/dictionaries/templates.h"
#include "functions/full_text/headline.h"
#include "functions/full_text/match.h"
#include "functions/full_text/query_reader.h"
#include "functions/full_text/rewrite.h"
#include "functions/test_context.h"
#include "round_trip.h"

using namespace aerolith;
using namespace aerolith::fts;
using namespace aerolith::testing;

namespace {

constexpr std::string_view kWords[] = {"stones ",
                                       " & ",
                                       " | ",
                                       " <-> ",
                                       " <2> ",
                                       ":*",
                                       ":AB",
                                       " or ",
                                       "é",
                                       "the ",
                                       "foot",
                                       "ball",
                                       "http://a.org/b ",
                                       "<b>",
                                       "x-ray ",
                                       "\nSFX A Y 1\n",
                                       "\nSFX A 0 s .\n",
                                       "\nPFX B ",
                                       "\nCOMPOUNDFLAG Z\n",
                                       "\nONLYINCOMPOUND L\n",
                                       "\nFLAG num\n",
                                       "\nFLAG long\n",
                                       "\nAF 1\n",
                                       "\nfoot/ZA\n",
                                       "\nball/Z\n",
                                       "\nsuffixes\n",
                                       "\nflag *A:\n",
                                       " > -Y,IES",
                                       "[^aeiou]",
                                       "\ncompoundwords controlled Z\n",
                                       "\nfoot ball : *game\n"};

/// English, and before its stemmers what can be made of the file.
ConfigurationPtr configuration_with(const std::string& file, EvalContext& context) {
    auto configuration =
        std::make_shared<Configuration>(*built_in_configuration(13164, context).value());
    auto& asked = configuration->by_kind[static_cast<std::size_t>(TokenKind::kAsciiWord)];
    const DictionaryPtr stemmer = asked[0].dictionary;
    for (const Template* kind : {&kIspellTemplate, &kThesaurusTemplate, &kSynonymTemplate}) {
        const DictionarySource source{
            kind->oid, {}, {{"a.affix", file}, {"a.dict", file}, {"a.ths", file}, {"a.syn", file}}};
        if (Result<DictionaryPtr> made = make_dictionary({source, stemmer, context}); made.ok())
            asked.insert(asked.begin(), {kind->oid, *made});
    }
    return configuration;
}

void search(const TsQuery& query, std::string_view text, const Analyzer& analyzer) {
    TsVector document;
    std::string query_bytes, document_bytes;
    int position = 0;
    if (!query.encode(query_bytes).ok() || !analyzer.add(text, position, document).ok() ||
        !document.encode(document_bytes).ok())
        return;
    QueryReader reader;
    require(reader.set_query(query_bytes).ok() && reader.read(document_bytes).ok());
    require(matches(reader.found(), reader.query()) == matches(document, query));
    (void)headline(text, query, {.min_words = 2, .max_words = 5, .max_fragments = position % 3},
                   analyzer);
    if (query.nodes.empty()) return;
    QueryRewriter rewriter(query);
    if (!rewriter.replace({{query.nodes[0]}}, position % 2 ? query : TsQuery()).ok()) return;
    std::string rewritten;
    if (rewriter.query().encode(rewritten).ok()) require(TsQuery::decode(rewritten).ok());
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    std::string input;
    for (std::uint8_t byte : std::span(data, size)) {
        if (byte >= 128)
            input += kWords[byte % std::size(kWords)];
        else if (byte != 0)
            input += static_cast<char>(byte);
    }
    auto take_line = [&] {
        const std::string line = input.substr(0, input.find('\n'));
        input.erase(0, line.size() + 1);
        return line;
    };
    const std::string asked = take_line(), text = take_line();
    const FormatSettings settings;
    TestContext context(settings);
    const Analyzer analyzer(configuration_with(input, context), context);
    auto operand = [&](const QueryNode& node) { return analyzer.query_of(node, Op::kPhrase); };
    if (const Result<TsQuery> query = TsQuery::parse(asked, operand); query.ok())
        search(*query, text, analyzer);
    if (const Result<TsQuery> query = analyzer.web_query(asked); query.ok())
        search(*query, text, analyzer);
    return 0;
}
