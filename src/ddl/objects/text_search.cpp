#include "catalog/text_search.h"
#include "ddl/access/authorize.h"
#include "ddl/command_tag.h"
#include "ddl/handlers.h"
#include "ddl/names.h"
#include "ddl/objects/definitions.h"
#include "ddl/objects/handler_objects.h"
#include "ddl/objects/object_kind.h"
#include "ddl/objects/objects.h"
#include "functions/full_text/dictionaries/templates.h"
#include "parser/ast/text_search.h"
#include "planner/deparse/catalog_names.h"
#include "runtime/disk.h"
#include "types/oid/object_names.h"
#include "types/text/utf8.h"

namespace aerolith {
namespace {

/// Debian's postgresql-common also installs Hunspell dictionaries into this directory.
constexpr std::string_view kSharedDictionaries = "/usr/share/postgresql/15/tsearch_data";

Result<fts::DictionaryFile> read_dictionary_file(const std::string& base,
                                                 const fts::TemplateOption& option,
                                                 StatementContext& context) {
    if (base.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") != base.npos)
        return error(SqlState::kInvalidParameterValue,
                     "invalid text search configuration file name \"{}\"", base);
    fts::DictionaryFile file{fmt::format("{}.{}", base, option.extension)};
    std::string path = fmt::format("{}/tsearch_data/{}", context.data_directory(), file.name);
    if (!TRY(system_disk().exists(path))) {
        if (option.extension == "stop") file.content = fts::built_in_stop_words(base);
        if (!file.content.empty()) return file;
        path = fmt::format("{}/{}", kSharedDictionaries, file.name);
    }
    if (!TRY(system_disk().exists(path)))
        return error(SqlState::kConfigFileError,
                     "could not open {} file \"{}\": No such file or directory", option.file_kind,
                     path)
            .hint(
                "Copy the file to that path, or to the tsearch_data subdirectory of the node's "
                "data directory.");
    file.content = TRY(system_disk().read_file(path));
    TRY(check_utf8(file.content));
    return file;
}

/// Resolves the value of the TEMPLATE option. Fails with 42704 for an unknown template.
Result<Oid> dictionary_template(const ast::Option& option, StatementContext& context) {
    const QualifiedName name = TRY(option_name(option));
    const auto& extensions = context.catalog().databases().at(context.database())->extensions;
    for (const fts::Template* kind : fts::templates()) {
        const bool is_there =
            kind->extension.empty()
                ? name.schema.empty() || name.schema == "pg_catalog"
                : std::ranges::count(extensions, kind->extension, &ExtensionDescriptor::name) > 0;
        if (kind->name == name.name && is_there) return kind->oid;
    }
    return undefined_object("text search template", name.text());
}

/// Adds `options` to a dictionary's definition and rereads its files. If `replaces` is true, each option overrides its
/// old value, and an option without a value is removed. Fails if the dictionary cannot be built.
Status set_dictionary_options(fts::DictionarySource& source, std::span<const ast::Option> options,
                              bool replaces, StatementContext& context) {
    using Type = ast::Option::Type;
    for (const ast::Option& option : options) {
        if (replaces)
            std::erase_if(source.options, [&](const auto& old) { return old.name == option.name; });
        if (replaces && option.type == Type::kNone) continue;
        source.options.push_back({std::string(option.name), TRY(option_value(option)),
                                  option.type == Type::kInteger || option.type == Type::kNumeric});
    }
    const fts::Template& kind =
        **std::ranges::find(fts::templates(), source.kind, &fts::Template::oid);
    TRY(kind.check(source.options));
    source.files.clear();
    fts::DictionaryPtr inner;
    for (const fts::DictionaryOption& option : source.options) {
        if (const fts::TemplateOption* known = kind.find_option(option.name);
            !known->extension.empty() &&
            (option.value.empty() || option.value != known->built_in_file))
            source.files.push_back(TRY(read_dictionary_file(option.value, *known, context)));
        if (option.name != "dictionary") continue;
        source.inner =
            TRY(ObjectNames::of(context.eval().format())->find(fts::kRegdictionary, option.value));
        inner = TRY(load_dictionary(source.inner, context.catalog(), context.eval()));
    }
    TRY(fts::make_dictionary({source, inner, context.eval()}));
    return {};
}

using TextSearchMethods = std::map<std::string_view, const TypeFunction*>;

/// Fills in the head of a new parser or template, and resolves the functions that its options name. Fails with 42501
/// unless the current role is a superuser.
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

using TextSearchChange = ast::TextSearchStatement::Change;

Result<Oid> text_search_named(Oid type, const QualifiedName& name, StatementContext& context) {
    std::vector<std::string> parts{name.schema, name.name};
    std::erase(parts, "");
    if (parts.empty()) parts.emplace_back();
    return get_text_search_object(type, parts, context.catalog(), context.search_path());
}

template <class Descriptor>
SchemaObject text_search_object(const Descriptor& object, StatementContext& context) {
    const CatalogNames names{context.catalog(), context.search_path()};
    return {class_of(object), object, object.kWords, names.text_search(object.kRegType, object),
            object.name};
}

/// Returns the user-defined parser or template that an option names, or kInvalidOid.
Result<Oid> user_handler_named(ast::ObjectType type, const ast::Option& option,
                               StatementContext& context) {
    const QualifiedName name = TRY(option_name(option));
    std::vector<std::string_view> parts{name.name};
    if (!name.schema.empty()) parts.insert(parts.begin(), name.schema);
    ast::ObjectReference reference;
    reference.name = {parts, option.location};
    const std::optional<SchemaObject> found = TRY(find_object(type, reference, context));
    return found ? found->head.oid : kInvalidOid;
}

Status set_template(DictionaryDescriptor& dictionary, const ast::Option& option,
                    StatementContext& context) {
    dictionary.user_template =
        TRY(user_handler_named(ast::ObjectType::kTextSearchTemplate, option, context));
    const auto found =
        context.catalog().objects<TextTemplateDescriptor>().find(dictionary.user_template);
    if (found && !found->has_init)
        return not_supported("a dictionary whose template has no init method");
    dictionary.source.kind = found ? found->kind : TRY(dictionary_template(option, context));
    return {};
}

Status define(DictionaryDescriptor& dictionary, ast::List<ast::Option> given,
              StatementContext& context) {
    std::vector<ast::Option> options;
    for (const ast::Option& option : given) {
        if (option.name == "template")
            TRY(set_template(dictionary, option, context));
        else
            options.push_back(option);
    }
    if (dictionary.source.kind == kInvalidOid)
        return Error(SqlState::kInvalidObjectDefinition, "text search template is required");
    return set_dictionary_options(dictionary.source, options, false, context);
}

Status define(ConfigurationDescriptor& configuration, ast::List<ast::Option> options,
              StatementContext& context) {
    bool has_parser = false;
    Oid copied = kInvalidOid;
    for (const ast::Option& option : options) {
        if (option.name != "parser" && option.name != "copy")
            return error(SqlState::kSyntaxError,
                         "text search configuration parameter \"{}\" not recognized", option.name);
        const QualifiedName name = TRY(option_name(option));
        if (option.name == "copy") {
            copied = TRY(text_search_named(fts::kRegconfig, name, context));
            continue;
        }
        has_parser = true;
        configuration.user_parser =
            TRY(user_handler_named(ast::ObjectType::kTextSearchParser, option, context));
        if (!configuration.user_parser && name.text() != "default" &&
            name.text() != "pg_catalog.default")
            return undefined_object("text search parser", name.text());
    }
    if (has_parser && copied)
        return Error(SqlState::kSyntaxError, "cannot specify both PARSER and COPY options");
    if (!copied) return {};
    const auto own = context.catalog().objects<ConfigurationDescriptor>().find(copied);
    if (own) configuration.user_parser = own->user_parser;
    configuration.mappings =
        own ? own->mappings : fts::mappings_of(*TRY(fts::find_language(copied)));
    return {};
}

template <class Descriptor>
Status create_text_search(const ast::TextSearchStatement& statement, StatementContext& context) {
    Descriptor object;
    object.schema = TRY(creation_schema(relation_name(statement.object.name), context));
    TRY(require_create(object.schema, context));
    object.name = statement.object.name.base();
    object.owner = context.current_role();
    TRY(define(object, statement.options, context));
    if (!find_text_search_object(object.kRegType, {}, object.name, context.catalog(),
                                 std::array{object.schema}) &&
        TRY(put_new_object(object, context)))
        return {};
    // PostgreSQL reports this as a unique violation of its catalog index.
    const bool is_dictionary = object.kRegType == fts::kRegdictionary;
    return error(SqlState::kUniqueViolation,
                 "duplicate key value violates unique constraint \"{}\"",
                 is_dictionary ? "pg_ts_dict_dictname_index" : "pg_ts_config_cfgname_index")
        .detail(fmt::format("Key ({0}name, {0}namespace)=({1}, {2}) already exists.",
                            is_dictionary ? "dict" : "cfg", object.name, object.schema));
}

/// Returns the statement's token types without duplicates.
Result<std::vector<const fts::TokenType*>> token_types_of(
    const ast::TextSearchStatement& statement) {
    std::vector<const fts::TokenType*> types;
    for (const ast::Identifier& alias : statement.token_types) {
        const auto* type = std::ranges::find(fts::kTokenTypes, alias.name, &fts::TokenType::alias);
        if (type == std::end(fts::kTokenTypes))
            return error(SqlState::kInvalidParameterValue, "token type \"{}\" does not exist",
                         alias.name);
        if (std::ranges::count(types, type) == 0) types.push_back(type);
    }
    return types;
}

Status change_mappings(ConfigurationDescriptor& configuration,
                       const ast::TextSearchStatement& statement, StatementContext& context) {
    std::vector<fts::Mapping>& mappings = configuration.mappings;
    const std::vector<const fts::TokenType*> types = TRY(token_types_of(statement));
    std::vector<Oid> dictionaries;
    for (const ast::ObjectName& name : statement.dictionaries)
        dictionaries.push_back(
            TRY(text_search_named(fts::kRegdictionary, QualifiedName(name), context)));
    if (statement.change == TextSearchChange::kReplaceDictionary) {
        for (fts::Mapping& mapping : mappings)
            if (mapping.dictionary == dictionaries[0] &&
                (types.empty() || std::ranges::count(types, mapping.kind, &fts::TokenType::kind)))
                mapping.dictionary = dictionaries[1];
        return {};
    }
    for (const fts::TokenType* type : types) {
        const bool had_some = std::erase_if(
            mappings, [&](const auto& mapping) { return mapping.kind == type->kind(); });
        if (had_some && statement.change == TextSearchChange::kAddMapping)
            return Error(
                       SqlState::kUniqueViolation,
                       "duplicate key value violates unique constraint \"pg_ts_config_map_index\"")
                .detail(
                    fmt::format("Key (mapcfg, maptokentype, mapseqno)=({}, {}, 1) already exists.",
                                configuration.oid, static_cast<int>(type->kind())));
        if (!had_some && statement.change == TextSearchChange::kDropMapping) {
            if (!statement.if_exists)
                return undefined_object("mapping for token type", type->alias);
            skip_notice("mapping for token type", type->alias, context);
        }
        for (Oid dictionary : dictionaries) mappings.push_back({type->kind(), dictionary});
    }
    std::ranges::stable_sort(mappings, {}, &fts::Mapping::kind);
    return {};
}

Status alter_text_search(const ast::TextSearchStatement& statement, StatementContext& context) {
    const Oid oid =
        TRY(get_owned_object(statement.object_type, statement.object, context)).head.oid;
    if (statement.change != TextSearchChange::kSetOptions) {
        auto changed = *context.catalog().objects<ConfigurationDescriptor>().find(oid);
        TRY(change_mappings(changed, statement, context));
        return context.save(changed);
    }
    DictionaryDescriptor changed =
        context.catalog().objects<UserDictionary>().find(oid)->descriptor;
    TRY(set_dictionary_options(changed.source, {statement.options.begin(), statement.options.end()},
                               true, context));
    TRY(context.save(changed));
    // Load the dictionary to detect whether it now refers to itself.
    if (changed.source.inner) TRY(load_dictionary(oid, context.catalog(), context.eval()));
    return {};
}

FoundObject find_user_text_search(const ObjectLookup& lookup) {
    const auto& [kind, reference, context] = lookup;
    const QualifiedName name(reference.name);
    const Oid oid = find_text_search_object(
        kind.type == ast::ObjectType::kTextSearchDictionary ? fts::kRegdictionary : fts::kRegconfig,
        name.schema, name.name, context.catalog(), context.search_path());
    if (oid == kInvalidOid) return std::optional<SchemaObject>();
    if (oid >= kFirstUserOid) return std::optional(object_of(oid, context));
    return not_supported("changing a built-in text search configuration or dictionary")
        .hint(
            "Create a copy and change that instead, for example with CREATE TEXT SEARCH "
            "CONFIGURATION ... (COPY = ...).");
}

}  // namespace

SchemaObject object_of(const DictionaryDescriptor& dictionary, StatementContext& context) {
    return text_search_object(dictionary, context);
}

SchemaObject object_of(const ConfigurationDescriptor& configuration, StatementContext& context) {
    return text_search_object(configuration, context);
}

std::vector<ObjectKind> kinds_of(std::type_identity<DictionaryDescriptor>) {
    return {{ast::ObjectType::kTextSearchDictionary, "TEXT SEARCH DICTIONARY",
             DictionaryDescriptor::kWords, find_user_text_search}};
}

std::vector<ObjectKind> kinds_of(std::type_identity<ConfigurationDescriptor>) {
    return {{ast::ObjectType::kTextSearchConfiguration, "TEXT SEARCH CONFIGURATION",
             ConfigurationDescriptor::kWords, find_user_text_search}};
}

std::vector<ObjectKind> kinds_of(std::type_identity<TextParserDescriptor>) {
    return {{ast::ObjectType::kTextSearchParser, "TEXT SEARCH PARSER", TextParserDescriptor::kWords,
             find_in_schema<TextParserDescriptor>, missing_or_built_in<TextParserDescriptor>}};
}

std::vector<ObjectKind> kinds_of(std::type_identity<TextTemplateDescriptor>) {
    return {{ast::ObjectType::kTextSearchTemplate, "TEXT SEARCH TEMPLATE",
             TextTemplateDescriptor::kWords, find_in_schema<TextTemplateDescriptor>,
             missing_or_built_in<TextTemplateDescriptor>}};
}

Result<std::string> execute_text_search(const ast::TextSearchStatement& statement,
                                        StatementContext& context) {
    if (statement.change != TextSearchChange::kCreate)
        TRY(alter_text_search(statement, context));
    else if (statement.object_type == ast::ObjectType::kTextSearchParser)
        TRY(create_text_parser(statement, context));
    else if (statement.object_type == ast::ObjectType::kTextSearchTemplate)
        TRY(create_text_template(statement, context));
    else if (statement.object_type == ast::ObjectType::kTextSearchDictionary)
        TRY(create_text_search<DictionaryDescriptor>(statement, context));
    else
        TRY(create_text_search<ConfigurationDescriptor>(statement, context));
    return event_tag(statement);
}

}  // namespace aerolith
