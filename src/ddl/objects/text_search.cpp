#include "ddl/objects/text_search.h"

#include "catalog/text_search.h"
#include "ddl/access/authorize.h"
#include "ddl/command_tag.h"
#include "ddl/handlers.h"
#include "ddl/names.h"
#include "ddl/objects/definitions.h"
#include "ddl/objects/object_kind.h"
#include "planner/deparse/catalog_names.h"

namespace aerolith {
namespace {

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
