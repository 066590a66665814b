// CREATE TEXT SEARCH PARSER and CREATE TEXT SEARCH TEMPLATE.
#include "ddl/access/authorize.h"
#include "ddl/objects/handler_objects.h"
#include "ddl/objects/text_search.h"
#include "functions/full_text/dictionaries/templates.h"

namespace aerolith {
namespace {

using TextSearchMethods = std::map<std::string_view, const TypeFunction*>;

/// Fills in the head of a new parser or template, and resolves the functions that its options name.
Result<TextSearchMethods> read_text_search_methods(ObjectHead& head, std::string_view kind,
                                                   std::initializer_list<std::string_view> required,
                                                   std::string_view optional,
                                                   const ast::TextSearchStatement& statement,
                                                   StatementContext& context) {
    TRY(require_superuser(fmt::format("create {}s", kind), context));
    head.schema = TRY(creation_schema(relation_name(statement.object.name), context));
    head.name = statement.object.name.base();
    head.owner = kBootstrapRole;
    TextSearchMethods methods;
    for (const ast::Option& option : statement.options) {
        if (option.name != optional && std::ranges::count(required, option.name) == 0)
            return error(SqlState::kSyntaxError, "{} parameter \"{}\" not recognized", kind,
                         option.name);
        const QualifiedName name = TRY(option_name(option));
        const TypeFunction* function = built_in_handler(name);
        if (!function)
            return not_supported(fmt::format("a {} with the function {}", kind, name.text()));
        methods[option.name] = function;
    }
    for (const std::string_view method : required)
        if (!methods.contains(method))
            return error(SqlState::kInvalidObjectDefinition, "{} {} method is required", kind,
                         method);
    return methods;
}

}  // namespace

std::vector<ObjectKind> kinds_of(std::type_identity<TextParserDescriptor>) {
    return {{ast::ObjectType::kTextSearchParser, "TEXT SEARCH PARSER", TextParserDescriptor::kWords,
             find_in_schema<TextParserDescriptor>, missing_or_built_in<TextParserDescriptor>}};
}

std::vector<ObjectKind> kinds_of(std::type_identity<TextTemplateDescriptor>) {
    return {{ast::ObjectType::kTextSearchTemplate, "TEXT SEARCH TEMPLATE",
             TextTemplateDescriptor::kWords, find_in_schema<TextTemplateDescriptor>,
             missing_or_built_in<TextTemplateDescriptor>}};
}

Status create_text_parser(const ast::TextSearchStatement& statement, StatementContext& context) {
    const std::map<std::string_view, std::string_view> built_in{{"start", "prsd_start"},
                                                                {"gettoken", "prsd_nexttoken"},
                                                                {"end", "prsd_end"},
                                                                {"lextypes", "prsd_lextype"},
                                                                {"headline", "prsd_headline"}};
    TextParserDescriptor parser;
    const TextSearchMethods methods = TRY(
        read_text_search_methods(parser, parser.kWords, {"start", "gettoken", "end", "lextypes"},
                                 "headline", statement, context));
    for (const auto& [method, function] : methods)
        if (function->name != built_in.at(method))
            return error(SqlState::kInvalidObjectDefinition,
                         "function {} is not the {} method of a text search parser", function->name,
                         method);
    parser.has_headline = methods.contains("headline");
    return put_handler_object(parser, context);
}

Status create_text_template(const ast::TextSearchStatement& statement, StatementContext& context) {
    TextTemplateDescriptor made;
    const TextSearchMethods methods =
        TRY(read_text_search_methods(made, made.kWords, {"lexize"}, "init", statement, context));
    made.has_init = methods.contains("init");
    for (const fts::Template* kind : fts::templates())
        if (kind->extension.empty() && kind->lexize == methods.at("lexize")->oid &&
            (!made.has_init || kind->init == methods.at("init")->oid))
            made.kind = kind->oid;
    if (made.kind == kInvalidOid)
        return Error(
            SqlState::kInvalidObjectDefinition,
            "the methods of a text search template must be those of one built-in template");
    return put_handler_object(made, context);
}

}  // namespace aerolith
