#include "catalog/library_symbols.h"
#include "ddl/access/authorize.h"
#include "ddl/handlers.h"
#include "ddl/objects/handler_objects.h"
#include "parser/ast/create_extension.h"
#include "parser/ast/definition.h"

namespace aerolith {
namespace {

/// Resolves a function that must be PL/pgSQL's `symbol`, or a declaration of it. Returns kInvalidOid for no name.
Result<Oid> language_function(const ast::ObjectName& written, std::string_view symbol,
                              StatementContext& context) {
    if (written.parts.empty()) return kInvalidOid;
    const QualifiedName name(written);
    if (const TypeFunction* built_in = built_in_handler(name); built_in && name.name == symbol)
        return built_in->oid;
    for (const ScalarFunction* function : functions_named(name, context)) {
        const RoutinePtr routine = context.catalog().routines().find(function->spec->oid);
        const LibrarySymbol* linked = routine ? library_symbol_of(routine->descriptor) : nullptr;
        if (linked && linked->symbol == symbol) return routine->descriptor.oid;
    }
    return not_supported(fmt::format("a language with the function {}", name.text()))
        .hint("Only the functions of PL/pgSQL are available.");
}

Status check_language_name(std::string_view name, StatementContext&) {
    if (!LanguageDescriptor::is_built_in(name)) return {};
    return duplicate_object(LanguageDescriptor::kWords, name);
}

Status put_language(LanguageDescriptor& language, bool replace, StatementContext& context) {
    const auto before =
        context.catalog().objects<LanguageDescriptor>().find(kInvalidOid, language.name);
    if (!before || !replace) return put_handler_object(language, context);
    static_cast<ObjectHead&>(language) = static_cast<const ObjectHead&>(*before);
    return context.save(language);
}

}  // namespace

std::vector<ObjectKind> kinds_of(std::type_identity<LanguageDescriptor>) {
    return {{.type = ast::ObjectType::kLanguage,
             .keywords = "LANGUAGE",
             .words = LanguageDescriptor::kWords,
             .find = find_in_database<LanguageDescriptor>,
             .missing = missing_or_built_in<LanguageDescriptor>,
             .check_new_name = check_language_name}};
}

Result<std::string> execute_create_language(const ast::CreateLanguageStatement& statement,
                                            StatementContext& context) {
    TRY(require_superuser("create custom procedural language", context));
    LanguageDescriptor language;
    language.name = statement.name;
    language.owner = context.current_role();
    language.handler = TRY(language_function(statement.handler, "plpgsql_call_handler", context));
    language.inline_handler =
        TRY(language_function(statement.inline_handler, "plpgsql_inline_handler", context));
    language.validator = TRY(language_function(statement.validator, "plpgsql_validator", context));
    if (language.name == "plpgsql") {
        // Old dumps create the built-in language in this way.
        ast::CreateExtensionStatement extension;
        extension.name = statement.name;
        extension.if_not_exists = statement.replace;
        TRY(execute_create_extension(extension, context));
    } else {
        language.is_trusted = statement.is_trusted;
        TRY(put_language(language, statement.replace, context));
    }
    return std::string("CREATE LANGUAGE");
}

}  // namespace aerolith
