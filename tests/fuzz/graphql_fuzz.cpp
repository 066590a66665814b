// Parses and validates GraphQL documents, and answers their introspection fields. Bytes from 128 up stand for the
// phrases below, which take the place of a seed corpus.
#include <span>

#include "api/graphql/language/introspection.h"
#include "api/graphql/language/parser.h"
#include "api/graphql/language/validation.h"

using namespace aerolith;
using namespace aerolith::api::graphql;

namespace {

constexpr std::string_view kPhrases[] = {"query($v:Int=1){f(i:$v){__typename}}",
                                         "query($o:In!){f(l:[$o],j:{a:$o}){...F}}",
                                         "fragment F on Query{__typename}",
                                         "{__schema{types{name fields{args{defaultValue}type{kind "
                                         "ofType{name}}}}directives{locations}}}",
                                         "__type(name:\"In\"){inputFields{name}}",
                                         "query ",
                                         "mutation ",
                                         "subscription ",
                                         "fragment F on Query",
                                         "...F ",
                                         "... on Query",
                                         "__typename ",
                                         "@skip(if:true)",
                                         "@include(if:$v)",
                                         "($v:[Boolean!])",
                                         "{f(s:",
                                         "{f(j:",
                                         "){__typename}}",
                                         "l:[{e:LIST,x:1.5e3}]",
                                         "null ",
                                         "\"\"\"",
                                         "\\uD83D",
                                         "\\uDE00",
                                         "\\u{e9}",
                                         "é",
                                         "\xEF\xBB\xBF"};

struct FuzzSchema : TypeSystem {
    FuzzSchema() {
        NamedType& input = add(NamedType::Kind::kInputObject, "In");
        input.add({"i", ref("Int")});
        input.add({"x", ref("Float")});
        input.add({"s", ref("String")});
        input.add({"e", ref("__TypeKind")});
        input.add({"l", ref("[In!]")});
        input.add({"j", {&add_scalar("JSON", NamedType::Format::kJson, "")}});
        for (const OperationKind kind : {OperationKind::kQuery, OperationKind::kSubscription})
            root(kind).add(
                {.name = "f", .type = {&root(OperationKind::kQuery)}, .arguments = &input});
    }
};

Status run(std::string_view text) {
    static const FuzzSchema types;
    static const JsonTree provided =
        parse_json(R"({"o": {"i": 1.0, "e": "LIST", "l": {"j": [null]}}, "b": true})").value();
    const Document document = TRY(parse_document(text));
    TRY(validate_document(types, document));
    const Variables variables = TRY(coerce_variables(types, document.operations.at(0), provided));
    WorkBudget budget;
    const InputCoercion coercion{budget, [&](const Value& use, const TypeRef*, bool) {
                                     return variables.contains(use.text)
                                                ? std::optional(variables.at(use.text))
                                                : std::nullopt;
                                 }};
    const auto fields = TRY(Expansion(types, document, coercion, Expansion::Mode::kExecute)
                                .expand(document.operations[0]));
    for (const SelectedField& selected : fields) {
        if (selected.field->source != Source::kIntrospection) continue;
        std::string json;
        TRY(Introspection(types, json).write(selected));
        if (!check_json(json).ok()) std::abort();
    }
    return {};
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    std::string text;
    for (const std::uint8_t byte : std::span(data, size)) {
        if (byte < 128)
            text += static_cast<char>(byte);
        else
            text += kPhrases[byte % std::size(kPhrases)];
    }
    (void)run(text);
    return 0;
}
