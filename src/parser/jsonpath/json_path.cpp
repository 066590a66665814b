#include "parser/jsonpath/json_path.h"

#include "JsonPathLexer.h"
#include "JsonPathParser.h"
#include "parser/antlr/lexer_tables.h"
#include "parser/antlr/tokenizer.h"
#include "parser/jsonpath/builder.h"

namespace aerolith {

namespace {

antlr_glue::LexerTables& json_path_lexer() {
    static antlr_glue::LexerTables tables([](antlr4::CharStream* input) {
        return std::unique_ptr<antlr4::Lexer>(new jsonpath::JsonPathLexer(input));
    });
    return tables;
}

/// Tokenizer and parser state, reused across calls on the same thread.
struct Reader {
    antlr_glue::SqlTokenStream stream;
    jsonpath::Tokenizer tokenizer{json_path_lexer(), stream.tokens};
    jsonpath::JsonPathParser parser{&stream};
};

}  // namespace

// Must not be inlined: a fiber can migrate to another thread between calls, so the address of the thread-local reader
// must not be cached.
[[gnu::noinline]] Result<JsonPathTree> parse_json_path(std::string_view text) {
    thread_local Reader reader;
    StackGuard guard = StackGuard::here();
    try {
        reader.tokenizer.run(text);
        if (reader.stream.tokens[0].type == SqlToken::kEnd) return JsonPathTree();
        reader.parser.begin(guard);
        reader.parser.path();
        return jsonpath::Builder(reader.stream.tokens, reader.parser.nodes(), reader.tokenizer,
                                 guard)
            .path();
    } catch (antlr_glue::ParseFailure& failure) {
        return std::move(failure.error);
    } catch (const antlr_glue::UnexpectedToken& unexpected) {
        return reader.tokenizer.unexpected(unexpected.index);
    }
}

}  // namespace aerolith
