#include <algorithm>

#include "functions/argument_row.h"
#include "functions/families.h"
#include "functions/spec.h"
#include "functions/text/text_functions.h"
#include "functions/vectorise.h"

namespace aerolith {
namespace {

struct SpecialWord {
    std::string_view word;
    char category;
};
constexpr SpecialWord kSpecialWords[] = {
#define KEYWORD(word, category, label) {word, category},
#include "postgresql/keywords.def"
#undef KEYWORD
};
static_assert(std::ranges::is_sorted(kSpecialWords, {}, &SpecialWord::word));

/// Returns true if `word` is a keyword that cannot be used as an unquoted identifier in every context.
bool is_special(std::string_view word) {
    const auto* found = std::ranges::lower_bound(kSpecialWords, word, {}, &SpecialWord::word);
    return found != std::end(kSpecialWords) && found->word == word && found->category != 'U';
}

Status nullable_literal(const ArgumentRow& call, std::string& out) {
    if (call.is_null(0))
        out = "NULL";
    else
        quote_literal(call.bytes(0), out);
    return {};
}

void quote_ident(EvalContext& context, std::string_view name, std::string& out) {
    quote_identifier(name, out, context.format().quotes_all_names);
}

constexpr FunctionSpec kQuoteFunctions[] = {
    function(1282, "quote_ident(text) -> text", vectorise<quote_ident>,
             "Quotes a string as a SQL identifier, if quoting is necessary.",
             {"SELECT quote_ident('Foo bar')", "\"Foo bar\""}),
    function(1283, "quote_literal(text) -> text", vectorise<quote_literal>,
             "Quotes a string as a SQL string literal.",
             {"SELECT quote_literal(E'O\\'Reilly')", "'O''Reilly'"}),
    on_null(function(1289, "quote_nullable(text) -> text", row_by_row<nullable_literal>,
                     "Quotes a string as a SQL string literal; returns the string NULL for null.",
                     {"SELECT quote_nullable(NULL)", "NULL"})),
};

}  // namespace

void quote_identifier(std::string_view name, std::string& out, bool always) {
    bool plain = !always && !name.empty() && (name[0] == '_' || (name[0] >= 'a' && name[0] <= 'z'));
    for (char c : name) plain &= c == '_' || (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9');
    if (plain && !is_special(name)) {
        out.append(name);
        return;
    }
    out += '"';
    for (char c : name) {
        if (c == '"') out += '"';
        out += c;
    }
    out += '"';
}

std::string quoted_name(std::string_view name, bool always) {
    std::string text;
    quote_identifier(name, text, always);
    return text;
}

void quote_literal(std::string_view text, std::string& out) {
    if (text.find('\\') != text.npos) out += 'E';
    out += '\'';
    for (char c : text) {
        if (c == '\'' || c == '\\') out += c;
        out += c;
    }
    out += '\'';
}

std::span<const FunctionSpec> quote_functions() {
    return kQuoteFunctions;
}

}  // namespace aerolith
